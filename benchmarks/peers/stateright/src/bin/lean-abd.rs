//! `benchmarks/checking/models/node_classes/lean_abd.py` as a Stateright actor, with the same states.

use lean_paxos::{bit, search, Size};
use stateright::actor::{model_timeout, Actor, Id, Out};
use std::{borrow::Cow, sync::Arc};

/// Tags compare nodes, so there is no symmetry.
type Tag = Option<(u8, Id)>;

#[derive(Clone, Debug, Eq, Hash, Ord, PartialEq, PartialOrd)]
enum Message { Query(u8), Report(u8, Tag), Store(u8, Tag), Stored(u8) }

#[derive(Clone, Debug, Default, Eq, Hash, Ord, PartialEq, PartialOrd)]
struct State { stored: Tag, call: u8, phase: u8, writes: bool, best: Tag, replies: u8, returned: Tag }

#[derive(Clone, Debug, Eq, Hash, Ord, PartialEq, PartialOrd)]
enum Request { Read, Write }

struct Peer(Size);

impl Actor for Peer {
    type Msg = Message;
    type Timer = Request;
    type State = State;
    type Storage = ();
    type Random = ();

    fn on_start(&self, _: Id, _: &Option<()>, out: &mut Out<Self>) -> State {
        for request in [Request::Read, Request::Write] {
            out.set_timer(request, model_timeout());
        }
        State::default()
    }

    fn on_timeout(&self, me: Id, state: &mut Cow<State>, request: &Request, out: &mut Out<Self>) {
        out.set_timer(request.clone(), model_timeout());
        if state.phase == 0 && state.call < self.0.bound {
            let s = state.to_mut();
            (s.call, s.phase, s.writes) = (s.call + 1, 1, *request == Request::Write);
            (s.best, s.replies) = (s.stored, bit(me));
            self.0.broadcast(out, Some(me), Message::Query(s.call));
        }
    }

    fn on_msg(&self, me: Id, state: &mut Cow<State>, from: Id, m: Message, out: &mut Out<Self>) {
        let mut s = state.as_ref().clone();
        match m {
            Message::Query(call) => out.send(from, Message::Report(call, s.stored)),
            Message::Store(call, tag) => {
                s.stored = s.stored.max(tag);
                out.send(from, Message::Stored(call));
            }
            Message::Report(call, tag) if call == s.call && s.phase == 1 => {
                (s.best, s.replies) = (s.best.max(tag), s.replies | bit(from));
                if self.0.is_majority(s.replies) {
                    if s.writes {
                        s.best = Some((s.best.map_or(1, |x| x.0 + 1), me));
                    }
                    (s.phase, s.writes, s.replies, s.stored) = (2, false, bit(me), s.stored.max(s.best));
                    self.0.broadcast(out, Some(me), Message::Store(s.call, s.best));
                }
            }
            Message::Stored(call) if call == s.call && s.phase == 2 => {
                s.replies |= bit(from);
                if self.0.is_majority(s.replies) {
                    (s.phase, s.replies, s.returned, s.best) = (0, 0, s.best, None);
                }
            }
            _ => {}
        }
        if s != **state {
            *state = Cow::Owned(s);
        }
    }
}

fn results_are_stored(nodes: &[Arc<State>]) -> bool {
    nodes.iter().all(|a| 2 * nodes.iter().filter(|b| b.stored >= a.returned).count() > nodes.len())
}

fn main() {
    search(Peer, results_are_stored, None);
}
