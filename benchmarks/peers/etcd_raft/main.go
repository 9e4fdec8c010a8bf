// Command etcd_raft runs a cluster of go.etcd.io/raft in one process, under random faults, and
// prints the events of the library's own tracer unchanged. Build it with -tags with_tla.
//
// The seed decides everything, including the library's options, so a run can be repeated.
package main

import (
	"bufio"
	"encoding/json"
	"flag"
	"fmt"
	"io"
	"log"
	"math/rand"
	"os"
	"slices"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"
)

const servers = 5

// tracer writes events in the envelope that etcd's own trace logger uses.
type tracer struct {
	out   *json.Encoder
	lines int
}

func (t *tracer) TraceEvent(e *raft.TracingEvent) {
	t.lines++
	must(t.out.Encode(map[string]any{"tag": "trace", "ts": t.lines, "event": e}))
}

type server struct {
	node    *raft.RawNode
	storage *raft.MemoryStorage
	conf    pb.ConfState
	applied uint64
	side    int // servers on different sides of a partition cannot talk
}

type cluster struct {
	random  *rand.Rand
	options raft.Config
	servers [servers + 1]*server
	network []pb.Message
}

func must(err error) {
	if err != nil {
		panic(err)
	}
}

// start creates a server's node from its storage, as after a crash.
func (c *cluster) start(id uint64) {
	s, options := c.servers[id], c.options
	options.ID, options.Storage = id, s.storage
	snapshot, _ := s.storage.Snapshot()
	s.conf, s.applied = snapshot.Metadata.ConfState, snapshot.Metadata.Index
	options.Applied = s.applied
	node, err := raft.NewRawNode(&options)
	must(err)
	s.node = node
}

// handleReady stores, sends and applies, in the order that the library's manual requires.
func (c *cluster) handleReady(s *server) {
	if !s.node.HasReady() {
		return
	}
	ready := s.node.Ready()
	if !raft.IsEmptySnap(ready.Snapshot) {
		must(s.storage.ApplySnapshot(ready.Snapshot))
		s.conf, s.applied = ready.Snapshot.Metadata.ConfState, ready.Snapshot.Metadata.Index
	}
	must(s.storage.Append(ready.Entries))
	if !raft.IsEmptyHardState(ready.HardState) {
		must(s.storage.SetHardState(ready.HardState))
	}
	c.network = append(c.network, ready.Messages...)
	for _, entry := range ready.CommittedEntries {
		if entry.Type == pb.EntryConfChange {
			var change pb.ConfChange
			must(change.Unmarshal(entry.Data))
			s.conf = *s.node.ApplyConfChange(change)
		}
		s.applied = entry.Index
	}
	s.node.Advance(ready)
}

// deliver takes a message, mostly the oldest, and may lose or duplicate it.
func (c *cluster) deliver() {
	i := 0
	if c.random.Intn(4) == 0 {
		i = c.random.Intn(len(c.network))
	}
	m := c.network[i]
	if c.random.Intn(30) > 0 {
		c.network = slices.Delete(c.network, i, i+1)
	}
	from, to := c.servers[m.From], c.servers[m.To]
	if m.Type == pb.MsgSnap {
		from.node.ReportSnapshot(m.To, raft.SnapshotFinish)
	}
	if from.side == to.side && c.random.Intn(20) > 0 {
		m.Entries = slices.Clone(m.Entries) // the library writes into a proposal's entries
		_ = to.node.Step(m)
		if c.random.Intn(5) > 0 {
			c.handleReady(to)
		}
	}
}

// changeMembership proposes to add, demote or remove a server. Server 1 always stays a voter.
func (c *cluster) changeMembership(s *server) {
	change := pb.ConfChange{Type: pb.ConfChangeAddNode, NodeID: 2 + uint64(c.random.Intn(servers-1))}
	if slices.Contains(s.conf.Voters, change.NodeID) {
		change.Type = pb.ConfChangeRemoveNode
	}
	if c.random.Intn(5) == 0 {
		change.Type = pb.ConfChangeAddLearnerNode
	}
	_ = s.node.ProposeConfChange(change)
}

func (c *cluster) step() {
	id := 1 + uint64(c.random.Intn(servers))
	s := c.servers[id]
	if len(c.network) > 0 && c.random.Intn(10) < 6 {
		c.deliver()
		return
	}
	switch n := c.random.Intn(100); {
	case n < 45:
		c.handleReady(s)
	case n < 70 && s.node.BasicStatus().RaftState == raft.StateLeader:
		s.node.Tick()
	case n < 70:
		s.node.TickQuiesced() // a real tick would campaign after a time that no seed decides
	case n < 78:
		_ = s.node.Propose([]byte("x"))
	case n < 84:
		c.changeMembership(s)
	case n < 87 || n < 92 && s.node.BasicStatus().Lead == raft.None:
		_ = s.node.Campaign()
	case n == 92:
		s.node.TransferLeader(id)
	case n == 93:
		for _, other := range c.servers[1:] {
			other.side = c.random.Intn(2)
		}
	case n == 94 || n == 95:
		for _, other := range c.servers[1:] {
			other.side = 0
		}
	case n == 96 || n == 97:
		c.start(id)
	case n == 98 && len(s.conf.Voters) > 0:
		if _, err := s.storage.CreateSnapshot(s.applied, &s.conf, nil); err == nil {
			must(s.storage.Compact(s.applied))
		}
	}
}

func main() {
	seed := flag.Int64("seed", 1, "the seed of the run")
	lines := flag.Int("lines", 2000, "stop after this many events")
	flag.Parse()
	out := bufio.NewWriter(os.Stdout)
	defer func() {
		must(out.Flush())
		if reason := recover(); reason != nil { // a seeded bug may trip the library's assertions
			fmt.Fprintln(os.Stderr, "panic:", reason)
			os.Exit(3)
		}
	}()
	trace := &tracer{out: json.NewEncoder(out)}
	c := &cluster{random: rand.New(rand.NewSource(*seed))}
	c.options = raft.Config{
		ElectionTick: 5, HeartbeatTick: 1, MaxInflightMsgs: 4,
		MaxSizePerMsg:     []uint64{1, 1 << 20}[c.random.Intn(2)],
		PreVote:           c.random.Intn(2) == 0,
		CheckQuorum:       c.random.Intn(2) == 0,
		StepDownOnRemoval: c.random.Intn(2) == 0,
		Logger:            &raft.DefaultLogger{Logger: log.New(io.Discard, "", 0)},
		TraceLogger:       trace,
	}
	fromSnapshot := c.random.Intn(4) == 0 // the other documented way to start a cluster
	for id := uint64(1); id <= servers; id++ {
		s := &server{storage: raft.NewMemoryStorage()}
		c.servers[id] = s
		if id <= 3 && fromSnapshot {
			first := pb.SnapshotMetadata{Index: 2, Term: 1, ConfState: pb.ConfState{Voters: []uint64{1, 2, 3}}}
			must(s.storage.ApplySnapshot(pb.Snapshot{Metadata: first}))
		}
		c.start(id)
		if id <= 3 && !fromSnapshot {
			must(s.node.Bootstrap([]raft.Peer{{ID: 1}, {ID: 2}, {ID: 3}}))
			c.handleReady(s)
		}
	}
	for steps := 0; trace.lines < *lines && steps < 100**lines; steps++ {
		c.step()
	}
}
