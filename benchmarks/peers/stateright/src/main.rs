//! `benchmarks/checking/models/node_classes/lean_paxos.py` as a Stateright actor, with the same states.
//! A client's request is a timer that is always set.

use stateright::actor::{model_timeout, Actor, ActorModel, Id, Network, Out};
use stateright::{Checker, Model, Property};
use std::borrow::Cow;

const NODES: usize = 3;
const BALLOTS: u8 = 2;

#[derive(Clone, Debug, Eq, Hash, Ord, PartialEq, PartialOrd)]
enum Message {
    Prepare(u8),
    Promise(u8, u8, Option<Id>),
    Accept(u8, Option<Id>),
    Accepted(u8),
}

#[derive(Clone, Debug, Default, Eq, Hash, PartialEq)]
struct State {
    promised: u8,
    voted: u8,
    vote: Option<Id>,
    ballot: u8,
    promises: u8,
    best: u8,
    value: Option<Id>,
    proposed: bool,
    accepts: u8,
    decided: Option<Id>,
}

#[derive(Clone)]
struct Peer;

fn broadcast(out: &mut Out<Peer>, message: Message) {
    for to in 0..NODES {
        out.send(Id::from(to), message.clone());
    }
}

fn is_majority(nodes: u8) -> bool {
    2 * nodes.count_ones() as usize > NODES
}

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
        if ballot <= BALLOTS {
            let s = state.to_mut();
            (s.ballot, s.promises, s.best, s.value) = (ballot, 0, 0, Some(me));
            (s.proposed, s.accepts) = (false, 0);
            broadcast(out, Message::Prepare(ballot));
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
                if is_majority(s.promises) {
                    s.proposed = true;
                    broadcast(out, Message::Accept(s.ballot, s.value));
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
                if is_majority(s.accepts) && s.decided.is_none() {
                    s.decided = s.value;
                }
            }
            _ => {}
        }
    }
}

/// The actors without the network's record of its last message, which would multiply the states.
struct Cluster(ActorModel<Peer>);

impl Model for Cluster {
    type State = <ActorModel<Peer> as Model>::State;
    type Action = <ActorModel<Peer> as Model>::Action;

    fn init_states(&self) -> Vec<Self::State> {
        self.0.init_states()
    }

    fn actions(&self, state: &Self::State, actions: &mut Vec<Self::Action>) {
        self.0.actions(state, actions)
    }

    fn next_state(&self, state: &Self::State, action: Self::Action) -> Option<Self::State> {
        let mut next = self.0.next_state(state, action)?;
        if let Network::UnorderedDuplicating(_, last) = &mut next.network {
            *last = None;
        }
        Some(next)
    }

    fn properties(&self) -> Vec<Property<Self>> {
        vec![Property::always("agreement", |_, state: &Self::State| {
            let mut decided = state.actor_states.iter().filter_map(|s| s.decided);
            let first = decided.next();
            decided.all(|value| Some(value) == first)
        })]
    }
}

fn main() {
    let actors = ActorModel::new((), ())
        .actors(vec![Peer; NODES])
        .init_network(Network::new_unordered_duplicating([]));
    let checker = Cluster(actors).checker().threads(1).spawn_dfs().join();
    checker.assert_properties();
    println!("{} states", checker.unique_state_count());
}
