//! What the twins of `benchmarks/checking/models/node_classes` share: the network and the search.
//! A client's request, and a restart, is a timer that is always set.
//!
//! Usage of each: PROGRAM NODES BOUND [exact]. With `exact`, no symmetry is used.

use stateright::actor::{Actor, ActorModel, ActorModelState, Id, Network, Out};
use stateright::{Checker, Model, Property, RewritePlan};
use std::sync::Arc;

#[derive(Clone, Copy)]
pub struct Size {
    pub nodes: usize,
    pub bound: u8,
}

impl Size {
    pub fn from_arguments() -> Self {
        let number = |i| std::env::args().nth(i).and_then(|x| x.parse::<u8>().ok()).expect("NODES BOUND");
        Size { nodes: number(1).into(), bound: number(2) }
    }

    pub fn ids(self) -> impl Iterator<Item = Id> {
        (0..self.nodes).map(Id::from)
    }

    pub fn is_majority(self, nodes: u8) -> bool {
        2 * nodes.count_ones() as usize > self.nodes
    }

    pub fn broadcast<A: Actor>(self, out: &mut Out<A>, except: Option<Id>, message: A::Msg) {
        self.ids().filter(|&x| Some(x) != except).for_each(|x| out.send(x, message.clone()));
    }
}

/// A set of nodes has a bit for each.
pub fn bit(node: Id) -> u8 {
    1 << usize::from(node)
}

pub fn rewrite_set<S>(nodes: u8, plan: &RewritePlan<Id, S>) -> u8 {
    (0..8).map(Id::from).filter(|&x| nodes & bit(x) != 0).map(|x| bit(plan.rewrite(&x))).sum()
}

type Invariant<A> = fn(&[Arc<<A as Actor>::State>]) -> bool;
type Symmetry<A> = fn(&ActorModelState<A>) -> ActorModelState<A>;

/// The actors without the network's record of its last message, which would multiply the states.
struct Cluster<A: Actor>(ActorModel<A>, Invariant<A>) where A::Msg: Ord, A::Timer: Ord;

impl<A: Actor> Model for Cluster<A> where A::Msg: Ord, A::Timer: Ord {
    type State = ActorModelState<A>;
    type Action = <ActorModel<A> as Model>::Action;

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
        vec![Property::always("invariant", |model: &Self, x: &Self::State| model.1(&x.actor_states))]
    }
}

pub fn search<A>(actor: fn(Size) -> A, invariant: Invariant<A>, symmetry: Option<Symmetry<A>>)
where
    A: Actor<Storage = (), Random = ()> + Send + Sync + 'static,
    A::Msg: Ord + Send + Sync,
    A::State: Send + Sync,
    A::Timer: Ord + Send + Sync,
{
    let size = Size::from_arguments();
    let actors = ActorModel::new((), ())
        .actors(size.ids().map(|_| actor(size)))
        .init_network(Network::new_unordered_duplicating([]));
    let mut builder = Cluster(actors, invariant).checker().threads(1);
    if let (Some(representative), None) = (symmetry, std::env::args().nth(3)) {
        builder = builder.symmetry_fn(representative);
    }
    let checker = builder.spawn_dfs().join();
    checker.assert_properties();
    println!("{} states", checker.unique_state_count());
}
