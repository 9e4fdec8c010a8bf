//! `benchmarks/checking/models/node_classes/lean_paxos.py` as a Stateright actor, with the same states.

use lean_paxos::{rewrite_set, search, Size};
use stateright::actor::{model_timeout, Actor, Id, Out};
use stateright::{Representative, Rewrite, RewritePlan};
use std::{borrow::Cow, sync::Arc};

#[derive(Clone, Debug, Eq, Hash, Ord, PartialEq, PartialOrd)]
enum Message {
    Prepare(u8),
    Promise(u8, u8, Option<Id>),
    Accept(u8, Option<Id>),
    Accepted(u8),
}

/// The symmetry reduction sorts the nodes, so the fields without nodes come first.
#[derive(Clone, Debug, Default, Eq, Hash, Ord, PartialEq, PartialOrd)]
struct State {
    promised: u8,
    voted: u8,
    ballot: u8,
    best: u8,
    proposed: bool,
    promises: u8,
    accepts: u8,
    vote: Option<Id>,
    value: Option<Id>,
    decided: Option<Id>,
}

impl Rewrite<Id> for State {
    fn rewrite<S>(&self, plan: &RewritePlan<Id, S>) -> Self {
        let [promises, accepts] = [self.promises, self.accepts].map(|x| rewrite_set(x, plan));
        let [vote, value, decided] = [self.vote, self.value, self.decided].map(|x| x.rewrite(plan));
        State { promises, accepts, vote, value, decided, ..*self }
    }
}

impl Rewrite<Id> for Message {
    fn rewrite<S>(&self, plan: &RewritePlan<Id, S>) -> Self {
        match *self {
            Message::Promise(ballot, voted, value) => Message::Promise(ballot, voted, value.rewrite(plan)),
            Message::Accept(ballot, value) => Message::Accept(ballot, value.rewrite(plan)),
            _ => self.clone(),
        }
    }
}

struct Peer(Size);

impl Actor for Peer {
    type Msg = Message;
    type Timer = ();
    type State = State;
    type Storage = ();
    type Random = ();

    fn on_start(&self, _: Id, _: &Option<()>, out: &mut Out<Self>) -> State {
        out.set_timer((), model_timeout());
        State::default()
    }

    fn on_timeout(&self, me: Id, state: &mut Cow<State>, _: &(), out: &mut Out<Self>) {
        out.set_timer((), model_timeout());
        let ballot = state.promised.max(state.ballot) + 1;
        if ballot <= self.0.bound {
            let s = state.to_mut();
            (s.ballot, s.promises, s.best, s.value) = (ballot, 0, 0, Some(me));
            (s.proposed, s.accepts) = (false, 0);
            self.0.broadcast(out, None, Message::Prepare(ballot));
        }
    }

    fn on_msg(&self, _: Id, state: &mut Cow<State>, from: Id, m: Message, out: &mut Out<Self>) {
        let sender = 1 << usize::from(from);
        match m {
            Message::Prepare(ballot) if ballot > state.promised => {
                state.to_mut().promised = ballot;
                out.send(from, Message::Promise(ballot, state.voted, state.vote));
            }
            Message::Promise(ballot, voted, value) if ballot == state.ballot && !state.proposed => {
                let s = state.to_mut();
                s.promises |= sender;
                if voted > s.best {
                    (s.best, s.value) = (voted, value);
                }
                if self.0.is_majority(s.promises) {
                    s.proposed = true;
                    self.0.broadcast(out, None, Message::Accept(s.ballot, s.value));
                }
            }
            Message::Accept(ballot, value) if ballot >= state.promised => {
                let s = state.to_mut();
                (s.promised, s.voted, s.vote) = (ballot, ballot, value);
                out.send(from, Message::Accepted(ballot));
            }
            Message::Accepted(ballot) if ballot == state.ballot && state.proposed => {
                let s = state.to_mut();
                s.accepts |= sender;
                if self.0.is_majority(s.accepts) && s.decided.is_none() {
                    s.decided = s.value;
                }
            }
            _ => {}
        }
    }
}

fn agreement(nodes: &[Arc<State>]) -> bool {
    let mut decided = nodes.iter().filter_map(|s| s.decided);
    let first = decided.next();
    decided.all(|value| Some(value) == first)
}

fn main() {
    search(Peer, agreement, Some(Representative::representative));
}
