//! `spec/nodes/raft.py` as a Stateright actor, with five bugs of `tests/model_check/rounds/deep_bugs.py`.
//! A client's request is a timer that is always set. There is one command, and no server restarts.
//!
//! Usage: raft-bugs BUG SERVERS MAX_TERM MAX_LOG bfs|dfs|simulation SECONDS SEED

use stateright::actor::{model_timeout, Actor, ActorModel, Id, Network, Out};
use stateright::{Checker, Expectation, Model, UniformChooser};
use std::borrow::Cow;
use std::collections::BTreeSet;
use std::time::Duration;

#[derive(Clone, Copy, PartialEq)]
enum Bug { Figure8, Longer, Truncating, Counting, Eager }

#[derive(Clone, Debug, Eq, Hash, Ord, PartialEq, PartialOrd)]
enum Message {
    RequestVote(usize, u8),
    Vote,
    Append(usize, u8, Option<u8>, usize),
    Reply(bool, usize),
}

#[derive(Clone, Debug, Default, Eq, Hash, PartialEq)]
enum Role { #[default] Follower, Candidate, Leader }

#[derive(Clone, Debug, Default, Eq, Hash, PartialEq)]
struct State {
    me: usize,
    term: u8,
    voted_for: Option<usize>,
    log: Vec<u8>,
    role: Role,
    commit: usize,
    votes: u8,
    next: [usize; 5],
    matched: [usize; 5],
    applied: BTreeSet<(usize, u8)>,
}

impl State {
    fn term_at(&self, index: usize) -> u8 {
        if 0 < index && index <= self.log.len() { self.log[index - 1] } else { 0 }
    }

    fn enter_term(&mut self, term: u8) {
        (self.term, self.voted_for, self.role, self.votes) = (term, None, Role::Follower, 0);
        (self.next, self.matched) = ([0; 5], [0; 5]);
    }

    fn commit(&mut self, index: usize) {
        for i in self.commit..index {
            self.applied.insert((i, self.term_at(i + 1)));
        }
        self.commit = self.commit.max(index);
    }
}

#[derive(Clone)]
struct Server { bug: Bug, count: usize, max_term: u8, max_log: usize }

const TIMER: u8 = 0;
const REQUEST: u8 = 1;

impl Server {
    fn send_append(&self, s: &State, peer: usize, out: &mut Out<Self>) {
        let prev = s.next[peer] - 1;
        let m = Message::Append(prev, s.term_at(prev), s.log.get(prev).copied(), s.commit);
        out.send(peer.into(), (s.term, m));
    }

    fn replicate(&self, s: &State, out: &mut Out<Self>) {
        (0..self.count).filter(|&p| p != s.me).for_each(|p| self.send_append(s, p, out));
    }

    fn on_vote(&self, s: &mut State, sender: usize, out: &mut Out<Self>) {
        s.votes |= if self.bug == Bug::Counting { s.votes + 1 } else { 1 << sender };
        if 2 * s.votes.count_ones() as usize > self.count {
            (s.role, s.votes, s.next) = (Role::Leader, 0, [s.log.len() + 1; 5]);
            self.replicate(s, out);
        }
    }

    fn handle(&self, s: &mut State, sender: usize, m: Message, out: &mut Out<Self>) {
        let last = s.log.len();
        match m {
            Message::RequestVote(index, term) => {
                let is_newer = (term, index) >= (s.term_at(last), last)
                    || (self.bug == Bug::Longer && index >= last);
                if s.voted_for.unwrap_or(sender) == sender && is_newer {
                    s.voted_for = Some(sender);
                    out.send(sender.into(), (s.term, Message::Vote));
                }
            }
            Message::Vote if s.role == Role::Candidate => self.on_vote(s, sender, out),
            Message::Append(prev, term, entry, commit) => {
                (s.role, s.votes) = (Role::Follower, 0);
                let fits = prev <= last && s.term_at(prev) == term;
                let mut index = prev;
                if let (true, Some(entry)) = (fits, entry) {
                    index += 1;
                    if s.term_at(index) != entry || self.bug == Bug::Truncating {
                        s.log.truncate(prev);
                        s.log.push(entry);
                    }
                    if self.bug == Bug::Eager && entry == s.term {
                        s.commit(index);
                    }
                }
                if fits {
                    s.commit(commit.min(index));
                }
                out.send(sender.into(), (s.term, Message::Reply(fits, index)));
            }
            Message::Reply(success, index) if s.role == Role::Leader && index > s.matched[sender] => {
                s.next[sender] = index;
                if success {
                    (s.matched[sender], s.next[sender]) = (index, index + 1);
                    let stored = 1 + s.matched.iter().filter(|&&x| x >= index).count();
                    let may_commit = s.term_at(index) == s.term || self.bug == Bug::Figure8;
                    if 2 * stored > self.count && may_commit {
                        s.commit(index);
                    }
                }
                if s.next[sender] <= last {
                    self.send_append(s, sender, out);
                }
            }
            _ => {}
        }
    }
}

impl Actor for Server {
    type Msg = (u8, Message);
    type Timer = u8;
    type State = State;
    type Storage = ();
    type Random = ();

    fn on_start(&self, me: Id, _: &Option<()>, out: &mut Out<Self>) -> State {
        out.set_timer(TIMER, model_timeout());
        out.set_timer(REQUEST, model_timeout());
        State { me: me.into(), ..State::default() }
    }

    fn on_timeout(&self, _: Id, state: &mut Cow<State>, timer: &u8, out: &mut Out<Self>) {
        out.set_timer(*timer, model_timeout());
        match (*timer, state.role == Role::Leader) {
            (TIMER, true) => self.replicate(state, out),
            (TIMER, false) if state.term < self.max_term => {
                let s = state.to_mut();
                s.enter_term(s.term + 1);
                (s.role, s.voted_for) = (Role::Candidate, Some(s.me));
                let m = Message::RequestVote(s.log.len(), s.term_at(s.log.len()));
                for peer in (0..self.count).filter(|&p| p != s.me) {
                    out.send(peer.into(), (s.term, m.clone()));
                }
                self.on_vote(s, s.me, out);
            }
            (REQUEST, true) if state.log.len() < self.max_log => {
                let s = state.to_mut();
                s.log.push(s.term);
                self.replicate(s, out);
            }
            _ => {}
        }
    }

    fn on_msg(&self, _: Id, state: &mut Cow<State>, from: Id, m: Self::Msg, out: &mut Out<Self>) {
        if m.0 >= state.term {
            let mut s = state.as_ref().clone();
            if m.0 > s.term {
                s.enter_term(m.0);
            }
            self.handle(&mut s, from.into(), m.1, out);
            if s != **state {
                *state = Cow::Owned(s);
            }
        }
    }
}

fn agree(a: &State, b: &State) -> bool {
    let both_lead = a.role == Role::Leader && b.role == Role::Leader && a.term == b.term;
    (a.me == b.me || !both_lead)
        && a.applied.iter().all(|x| b.applied.iter().all(|y| x.0 != y.0 || x == y))
}

fn main() {
    let words: Vec<String> = std::env::args().collect();
    let number = |i: usize| words[i].parse::<usize>().expect("a number");
    let bug = match words[1].as_str() {
        "Figure8" => Bug::Figure8,
        "Longer" => Bug::Longer,
        "Truncating" => Bug::Truncating,
        "Counting" => Bug::Counting,
        "Eager" => Bug::Eager,
        other => panic!("no bug {other}"),
    };
    let server = Server { bug, count: number(2), max_term: number(3) as u8, max_log: number(4) };
    let builder = ActorModel::new((), ())
        .actors(vec![server; number(2)])
        .init_network(Network::new_unordered_duplicating([]))
        .property(Expectation::Always, "safe", |_, state| {
            let all = &state.actor_states;
            all.iter().all(|a| all.iter().all(|b| agree(a, b)))
        })
        .checker()
        .threads(1)
        .timeout(Duration::from_secs(number(6) as u64));
    let found = match words[5].as_str() {
        "bfs" => builder.spawn_bfs().join().discoveries(),
        "dfs" => builder.spawn_dfs().join().discoveries(),
        _ => builder.spawn_simulation(number(7) as u64, UniformChooser).join().discoveries(),
    };
    println!("{}", if found.is_empty() { "nothing" } else { "violated" });
}
