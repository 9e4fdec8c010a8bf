//! `benchmarks/checking/models/node_classes/lean_mutex.py` as a Stateright actor, with the same states.

use lean_paxos::{bit, search, Size};
use stateright::actor::{model_timeout, Actor, Id, Out};
use std::{borrow::Cow, sync::Arc};

#[derive(Clone, Debug, Eq, Hash, Ord, PartialEq, PartialOrd)]
enum Message { Ask(u8), Allow(u8) }

/// Ties are broken by nodes, so there is no symmetry.
#[derive(Clone, Debug, Default, Eq, Hash, Ord, PartialEq, PartialOrd)]
struct State { clock: u8, ticket: u8, allowed: u8 }

#[derive(Clone, Debug, Eq, Hash, Ord, PartialEq, PartialOrd)]
enum Request { Enter, Leave }

struct Peer(Size);

impl Actor for Peer {
    type Msg = Message;
    type Timer = Request;
    type State = State;
    type Storage = ();
    type Random = ();

    fn on_start(&self, _: Id, _: &Option<()>, out: &mut Out<Self>) -> State {
        for request in [Request::Enter, Request::Leave] {
            out.set_timer(request, model_timeout());
        }
        State::default()
    }

    fn on_timeout(&self, me: Id, state: &mut Cow<State>, request: &Request, out: &mut Out<Self>) {
        out.set_timer(request.clone(), model_timeout());
        match request {
            Request::Enter if state.ticket == 0 && state.clock < self.0.bound => {
                let s = state.to_mut();
                (s.clock, s.ticket, s.allowed) = (s.clock + 1, s.clock + 1, bit(me));
                self.0.broadcast(out, Some(me), Message::Ask(s.ticket));
            }
            Request::Leave if state.allowed.count_ones() as usize == self.0.nodes => {
                let s = state.to_mut();
                (s.ticket, s.allowed) = (0, 0);
            }
            _ => {}
        }
    }

    fn on_msg(&self, me: Id, state: &mut Cow<State>, from: Id, m: Message, out: &mut Out<Self>) {
        let mut s = state.as_ref().clone();
        match m {
            Message::Ask(ticket) => {
                s.clock = s.clock.max(ticket);
                if s.ticket == 0 || (ticket, from) < (s.ticket, me) {
                    out.send(from, Message::Allow(ticket));
                }
            }
            Message::Allow(ticket) if ticket == s.ticket => s.allowed |= bit(from),
            _ => {}
        }
        if s != **state {
            *state = Cow::Owned(s);
        }
    }
}

fn exclusion(nodes: &[Arc<State>]) -> bool {
    nodes.iter().filter(|s| s.allowed.count_ones() as usize == nodes.len()).count() <= 1
}

fn main() {
    search(Peer, exclusion, None);
}
