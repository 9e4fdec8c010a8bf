//! `benchmarks/checking/models/node_classes/lean_raft.py` as a Stateright actor, with the same states.

use lean_paxos::{bit, rewrite_set, search, Size};
use stateright::{Representative, Rewrite, RewritePlan};
use stateright::actor::{model_timeout, Actor, Id, Out};
use std::{borrow::Cow, sync::Arc};

const ENTRIES: usize = 2;

#[derive(Clone, Debug, Eq, Hash, Ord, PartialEq, PartialOrd)]
enum Body { Ask(u8, usize), Grant, Append(usize, u8, u8), Ack(usize) }

#[derive(Clone, Debug, Eq, Hash, Ord, PartialEq, PartialOrd)]
struct Message(u8, Body);

/// A log is padded with zeros.
#[derive(Clone, Debug, Default, Eq, Hash, Ord, PartialEq, PartialOrd)]
struct State {
    term: u8,
    role: u8,
    log: [u8; ENTRIES],
    committed: [u8; ENTRIES],
    voted: Option<Id>,
    votes: u8,
    acks: [u8; ENTRIES],
}

impl Rewrite<Id> for State {
    fn rewrite<S>(&self, plan: &RewritePlan<Id, S>) -> Self {
        let acks = self.acks.map(|x| rewrite_set(x, plan));
        State { voted: self.voted.rewrite(plan), votes: rewrite_set(self.votes, plan), acks, ..*self }
    }
}

impl Rewrite<Id> for Message {
    fn rewrite<S>(&self, _: &RewritePlan<Id, S>) -> Self { self.clone() }
}

impl State {
    fn length(&self) -> usize { self.log.iter().filter(|&&x| x > 0).count() }
    fn term_before(&self, i: usize) -> u8 { if i > 0 { self.log[i - 1] } else { 0 } }
    fn step_down(&mut self) { (self.role, self.votes, self.acks) = (0, 0, [0; ENTRIES]) }

    fn append(&self, i: usize) -> Message {
        Message(self.term, Body::Append(i, self.term_before(i), self.log[i]))
    }
}

#[derive(Clone, Debug, Eq, Hash, Ord, PartialEq, PartialOrd)]
enum Request { Campaign, Put, Restart }

struct Peer(Size);

impl Actor for Peer {
    type Msg = Message;
    type Timer = Request;
    type State = State;
    type Storage = ();
    type Random = ();

    fn on_start(&self, _: Id, _: &Option<()>, out: &mut Out<Self>) -> State {
        for request in [Request::Campaign, Request::Put, Request::Restart] {
            out.set_timer(request, model_timeout());
        }
        State::default()
    }

    fn on_timeout(&self, me: Id, state: &mut Cow<State>, request: &Request, out: &mut Out<Self>) {
        out.set_timer(request.clone(), model_timeout());
        let length = state.length();
        match request {
            Request::Campaign if state.term < self.0.bound && state.role != 2 => {
                let s = state.to_mut();
                s.step_down();
                (s.term, s.voted, s.role, s.votes) = (s.term + 1, Some(me), 1, bit(me));
                self.0.broadcast(out, Some(me), Message(s.term, Body::Ask(s.term_before(length), length)));
            }
            Request::Put if state.role == 2 && length < ENTRIES => {
                state.to_mut().log[length] = state.term;
                self.0.broadcast(out, Some(me), state.append(length));
            }
            Request::Restart if state.votes != 0 => state.to_mut().step_down(),
            _ => {}
        }
    }

    fn on_msg(&self, me: Id, state: &mut Cow<State>, from: Id, m: Message, out: &mut Out<Self>) {
        let mut s = state.as_ref().clone();
        if m.0 > s.term {
            (s.term, s.voted) = (m.0, None);
            s.step_down();
        }
        let length = s.length();
        match m.1 {
            _ if m.0 < s.term => {}
            Body::Ask(last, theirs) => {
                if s.voted.unwrap_or(from) == from && (last, theirs) >= (s.term_before(length), length) {
                    s.voted = Some(from);
                    out.send(from, Message(s.term, Body::Grant));
                }
            }
            Body::Grant if s.role == 1 => {
                s.votes |= bit(from);
                if self.0.is_majority(s.votes) {
                    s.role = 2;
                    (0..length).for_each(|i| self.0.broadcast(out, Some(me), s.append(i)));
                }
            }
            Body::Append(i, previous, entry) => {
                s.role = 0;
                if length >= i && s.term_before(i) == previous {
                    if s.log[i] != entry {
                        s.log[i..].fill(0);
                        s.log[i] = entry;
                    }
                    out.send(from, Message(s.term, Body::Ack(i + 1)));
                }
            }
            Body::Ack(k) if s.role == 2 => {
                s.acks[..k].iter_mut().for_each(|x| *x |= bit(from));
                let is_stored = self.0.is_majority(s.acks[k - 1] | bit(me));
                if s.log[k - 1] == s.term && is_stored && s.committed[k - 1] == 0 {
                    s.committed[..k].copy_from_slice(&s.log[..k]);
                }
            }
            _ => {}
        }
        if s != **state {
            *state = Cow::Owned(s);
        }
    }
}

fn agreement(nodes: &[Arc<State>]) -> bool {
    (0..ENTRIES).all(|i| {
        let mut entries = nodes.iter().map(|s| s.committed[i]).filter(|&x| x > 0);
        let first = entries.next();
        entries.all(|x| Some(x) == first)
    })
}

fn main() {
    search(Peer, agreement, Some(Representative::representative));
}
