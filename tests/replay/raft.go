// A Raft as students of MIT 6.5840 write it, to test replaying. Its logger is the one in lessons/manual/your-own-raft.md.
//
//	go run raft.go record.go -seed 1 -bug forgets-vote > run.log
//
// The servers crash and restart, take snapshots, and lose their connections; messages are lost, late, or out of order.
// Time is simulated and events happen one at a time, so a seed always gives the same run.
package main

import (
	"container/heap"
	"flag"
	"fmt"
	"math/rand"
)

// The bugs. All but the last one break Raft's safety.
const (
	forgetsVote    = "forgets-vote"     // a server forgets its vote when it restarts
	votesForAll    = "votes-for-all"    // a server votes without comparing logs
	votesByLength  = "votes-by-length"  // a server compares only the lengths of the logs
	countsOldVotes = "counts-old-votes" // a candidate counts votes of earlier terms
	countsOld      = "counts-old"       // a leader commits an entry of an older term by counting copies
	countsReplies  = "counts-replies"   // a leader counts replies instead of servers
	acksLast       = "acks-last"        // a follower confirms its own last entry instead of the last one that it has checked
	alwaysDeletes  = "always-deletes"   // a follower deletes all entries behind those of an AppendEntries, even if it is late
	neverDeletes   = "never-deletes"    // a follower keeps conflicting entries
	skipsCheck     = "skips-check"      // a follower does not compare prevLogTerm
	commitsAll     = "commits-all"      // a follower's commitIndex becomes the leader's, even beyond its own log
	appliesTwice   = "applies-twice"    // two threads apply the same entry
	snapshotShifts = "snapshot-shifts"  // a snapshot removes one entry too many
	wakesLate      = "wakes-late"       // harmless: a killed server starts one last election next to its successor
)

// Entry has capital letters, so that JSON contains its fields.
type Entry struct {
	Term    int
	Command any
}

type message struct {
	id                  string // names the message in the log
	kind                string // "RequestVote", "AppendEntries" or "InstallSnapshot"
	isReply, ok         bool
	from, to, term      int
	lastIndex, lastTerm int // of the candidate's log, before the entries, or in the snapshot
	entries             []Entry
	commit, match       int
}

type Raft struct {
	me, currentTerm, votedFor, commitIndex, lastApplied, lastIncludedIndex int
	role                                                                   int     // follower, candidate or leader
	log                                                                    []Entry // log[0] is a dummy, or the last entry in the snapshot
	votes                                                                  map[int]bool
	nextIndex, matchIndex, replies                                         []int
	deadline, heartbeat                                                    int
	dead                                                                   bool
	peers                                                                  []*Raft
	outbox                                                                 []message
}

const (
	follower = iota
	candidate
	leader
	ms = 1000 // all times are in microseconds
)

var (
	bug       = flag.String("bug", "", "the bug to switch on")
	seed      = flag.Int64("seed", 1, "chooses delays and faults")
	lasts     = flag.Int("lasts", 2000, "how long the run lasts, in milliseconds")
	count     = flag.Int("servers", 3, "the number of servers")
	snapshots = flag.Bool("snapshots", true, "whether servers take snapshots")
	messages  = flag.Bool("messages", false, "whether servers log their messages")
	servers   []*Raft
	side      []int // servers reach each other if they are on the same side of a partition
	chance    *rand.Rand
	luck      int   // of so many messages, one gets lost
	time      clock // stands in for Go's package, so that the logger can call time.Now()
	due       queue
)

func draw(n int) int { return chance.Intn(n) }

func (rf *Raft) killed() bool { return rf.dead }

// --- Elections ---

func (rf *Raft) last() int            { return rf.lastIncludedIndex + len(rf.log) - 1 }
func (rf *Raft) termAt(index int) int { return rf.log[index-rf.lastIncludedIndex].Term }
func (rf *Raft) wait()                { rf.deadline = time.now + (50+draw(50))*ms }

func (rf *Raft) tick() {
	if rf.role == leader && time.now >= rf.heartbeat {
		rf.replicate()
	} else if rf.role != leader && time.now >= rf.deadline {
		rf.currentTerm, rf.votedFor, rf.role, rf.votes = rf.currentTerm+1, rf.me, candidate, map[int]bool{rf.me: true}
		rf.wait()
		for peer := range servers {
			rf.send(message{kind: "RequestVote", to: peer, lastIndex: rf.last(), lastTerm: rf.termAt(rf.last())})
		}
	}
}

func (rf *Raft) handle(m message) {
	if m.term > rf.currentTerm {
		rf.currentTerm, rf.votedFor, rf.role = m.term, -1, follower
	}
	isCurrent := m.term == rf.currentTerm
	switch {
	case m.kind == "RequestVote" && !m.isReply:
		mine := rf.termAt(rf.last())
		fits := m.lastTerm > mine || m.lastTerm == mine && m.lastIndex >= rf.last()
		if *bug == votesForAll || *bug == votesByLength && m.lastIndex >= rf.last() {
			fits = true
		}
		ok := isCurrent && fits && (rf.votedFor == -1 || rf.votedFor == m.from)
		if ok {
			rf.votedFor = m.from
			rf.wait()
		}
		rf.reply(m, ok, 0)
	case m.kind == "RequestVote":
		if m.ok && rf.role == candidate && (isCurrent || *bug == countsOldVotes) {
			rf.votes[m.from] = true
			if 2*len(rf.votes) > *count {
				rf.lead()
			}
		}
	case !m.isReply && !isCurrent:
		rf.reply(m, false, 0)
	case !m.isReply:
		rf.role = follower
		rf.wait()
		if m.kind == "InstallSnapshot" {
			rf.install(m)
		} else {
			rf.store(m)
		}
	case rf.role == leader && isCurrent:
		rf.hear(m)
	}
}

func (rf *Raft) lead() {
	rf.role, rf.nextIndex, rf.matchIndex = leader, make([]int, *count), make([]int, *count)
	rf.replies = make([]int, 10000)
	for peer := range rf.nextIndex {
		rf.nextIndex[peer] = rf.last() + 1
	}
	rf.replicate()
}

// --- Replication ---

func (rf *Raft) replicate() {
	rf.heartbeat = time.now + 10*ms
	for peer, next := range rf.nextIndex {
		if next <= rf.lastIncludedIndex {
			rf.send(message{kind: "InstallSnapshot", to: peer, lastIndex: rf.lastIncludedIndex, lastTerm: rf.log[0].Term})
			continue
		}
		entries := rf.log[next-rf.lastIncludedIndex:]
		if len(entries) > 3 { // small messages, so that logs grow in small steps
			entries = entries[:3]
		}
		rf.send(message{
			kind: "AppendEntries", to: peer, lastIndex: next - 1, lastTerm: rf.termAt(next - 1),
			entries: append([]Entry{}, entries...), commit: rf.commitIndex,
		})
	}
}

func (rf *Raft) store(m message) {
	if m.lastIndex < rf.lastIncludedIndex { // the snapshot contains the first entries
		skip := rf.lastIncludedIndex - m.lastIndex
		if skip > len(m.entries) {
			rf.reply(m, true, m.lastIndex+len(m.entries))
			return
		}
		m.lastIndex, m.lastTerm, m.entries = rf.lastIncludedIndex, rf.log[0].Term, m.entries[skip:]
	}
	if m.lastIndex > rf.last() || rf.termAt(m.lastIndex) != m.lastTerm && *bug != skipsCheck {
		rf.reply(m, false, m.lastIndex-1)
		return
	}
	kept := m.lastIndex - rf.lastIncludedIndex + 1
	for place, entry := range m.entries {
		at := kept + place
		if at < len(rf.log) && (rf.log[at].Term == entry.Term || *bug == neverDeletes) && *bug != alwaysDeletes {
			continue
		}
		rf.log = append(append([]Entry{}, rf.log[:at]...), m.entries[place:]...)
		break
	}
	match := m.lastIndex + len(m.entries)
	if *bug == alwaysDeletes {
		rf.log = rf.log[:kept+len(m.entries)]
	}
	reach := match
	if *bug == commitsAll {
		reach = m.commit
	}
	rf.commitIndex = max(rf.commitIndex, min(m.commit, reach))
	if *bug == acksLast {
		match = rf.last()
	}
	rf.reply(m, true, match)
}

func (rf *Raft) hear(m message) {
	if !m.ok {
		rf.nextIndex[m.from] = max(1, min(rf.nextIndex[m.from]-1, m.match+1))
		return
	}
	rf.matchIndex[m.from] = max(rf.matchIndex[m.from], m.match)
	rf.nextIndex[m.from] = min(rf.matchIndex[m.from], rf.last()) + 1
	if *bug == countsReplies {
		rf.replies[m.match]++
	}
	for index := rf.last(); index > rf.commitIndex; index-- {
		copies := 1 + rf.replies[index]
		for peer, match := range rf.matchIndex {
			if peer != rf.me && match >= index && *bug != countsReplies {
				copies++
			}
		}
		if 2*copies > *count && (rf.termAt(index) == rf.currentTerm || *bug == countsOld) {
			rf.commitIndex = index
			return
		}
	}
}

func (rf *Raft) start(command any) {
	if rf.role == leader {
		rf.log = append(append([]Entry{}, rf.log...), Entry{rf.currentTerm, command})
		rf.replicate()
	}
}

// --- Snapshots ---

func (rf *Raft) apply() {
	for rf.lastApplied < rf.commitIndex {
		rf.lastApplied++
		if *bug == appliesTwice && draw(20) == 0 {
			rf.lastApplied++
		}
	}
	if *snapshots && rf.lastApplied >= rf.lastIncludedIndex+10 && rf.lastApplied <= rf.last() {
		rf.snapshot(rf.lastApplied - draw(4))
	}
}

func (rf *Raft) snapshot(index int) {
	rest := rf.log[index-rf.lastIncludedIndex+1:]
	if *bug == snapshotShifts && len(rest) > 0 {
		rest = rest[1:]
	}
	rf.log = append([]Entry{{Term: rf.termAt(index)}}, rest...)
	rf.lastIncludedIndex = index
}

func (rf *Raft) install(m message) {
	if m.lastIndex > rf.commitIndex {
		if m.lastIndex <= rf.last() && rf.termAt(m.lastIndex) == m.lastTerm {
			rf.snapshot(m.lastIndex)
		} else {
			rf.log, rf.lastIncludedIndex = []Entry{{Term: m.lastTerm}}, m.lastIndex
		}
		rf.commitIndex, rf.lastApplied = m.lastIndex, m.lastIndex
	}
	rf.reply(m, true, m.lastIndex)
}

// --- The network, and faults ---

func (rf *Raft) send(m message) {
	if m.to != rf.me {
		m.from, m.term = rf.me, rf.currentTerm
		rf.outbox = append(rf.outbox, m)
	}
}

func (rf *Raft) reply(m message, ok bool, match int) {
	rf.send(message{kind: m.kind, isReply: true, to: m.from, ok: ok, match: match})
}

// do lets a server act, records any change, and then sends its messages.
func (rf *Raft) do(event string, act func()) {
	before := fmt.Sprint(rf.currentTerm, rf.votedFor, rf.role, rf.commitIndex, rf.lastApplied, rf.lastIncludedIndex, rf.log)
	act()
	rf.apply()
	after := fmt.Sprint(rf.currentTerm, rf.votedFor, rf.role, rf.commitIndex, rf.lastApplied, rf.lastIncludedIndex, rf.log)
	if before != after || event == "restart" {
		rf.record(event)
	}
	for _, m := range rf.outbox {
		m := m
		if *messages {
			m.id = fmt.Sprint(m.kind, "\t", chance.Int())
			rf.message("sent", m.id)
		}
		delay := 200 + draw(3000)
		if draw(10) == 0 { // so late that the next election may have begun
			delay *= 30
		}
		if draw(luck) > 0 && !rf.dead && side[m.from] == side[m.to] {
			after_(delay, func() { deliver(m) })
		}
	}
	rf.outbox = nil
}

func deliver(m message) {
	if to := servers[m.to]; to != nil && side[m.from] == side[m.to] {
		if *messages {
			to.message("received", m.id)
		}
		to.do("", func() { to.handle(m) })
	}
}

func (rf *Raft) run() {
	if !rf.dead {
		rf.do("", rf.tick)
		after_(2*ms+draw(ms), rf.run)
	}
}

// start_ starts a server with what is on its disk.
func start_(me int, disk *Raft) {
	rf := &Raft{me: me, peers: servers, votedFor: -1, log: make([]Entry, 1)}
	if disk != nil {
		rf.currentTerm, rf.votedFor, rf.log, rf.lastIncludedIndex = disk.currentTerm, disk.votedFor, disk.log, disk.lastIncludedIndex
		rf.commitIndex, rf.lastApplied = rf.lastIncludedIndex, rf.lastIncludedIndex
		if *bug == forgetsVote {
			rf.votedFor = -1
		}
	}
	servers[me] = rf
	rf.wait()
	rf.do("restart", func() {})
	rf.run()
}

func fault() {
	switch me := draw(*count); draw(3) {
	case 0:
		if old := servers[me]; old != nil {
			old.dead, servers[me] = true, nil
			after_((5+draw(60))*ms, func() { start_(me, old) })
			if *bug == wakesLate {
				after_((50+draw(100))*ms, func() { old.do("", old.tick) })
			}
		}
	case 1:
		side[me] = 1 + draw(2)
	default:
		side = make([]int, *count)
	}
	after_((15+draw(60))*ms, fault)
}

func clients(number int) {
	for _, rf := range servers {
		if rf != nil {
			rf := rf
			rf.do("", func() { rf.start(fmt.Sprint("x=", number)) })
		}
	}
	after_((2+draw(25))*ms, func() { clients(number + 1) })
}

func main() {
	flag.Parse()
	chance = rand.New(rand.NewSource(*seed))
	luck = 3 + draw(15)
	servers, side = make([]*Raft, *count), make([]int, *count)
	for me := range servers {
		start_(me, nil)
	}
	clients(1)
	after_(100*ms, fault)
	for time.now < *lasts*ms {
		next := heap.Pop(&due).(event)
		time.now = next.at
		next.act()
	}
}

// --- Simulated time ---

type clock struct{ now int }
type instant int

func (c clock) Now() instant       { return instant(c.now) }
func (i instant) UnixMicro() int64 { return 1_700_000_000_123_456 + int64(i) }

type event struct {
	at, number int
	act        func()
}
type queue []event

var numbers int

func after_(delay int, act func()) {
	numbers++
	heap.Push(&due, event{time.now + delay, numbers, act})
}

func (q queue) Len() int { return len(q) }
func (q queue) Less(a, b int) bool {
	return q[a].at < q[b].at || q[a].at == q[b].at && q[a].number < q[b].number
}
func (q queue) Swap(a, b int) { q[a], q[b] = q[b], q[a] }
func (q *queue) Push(one any) { *q = append(*q, one.(event)) }
func (q *queue) Pop() any {
	old := *q
	*q = old[:len(old)-1]
	return old[len(old)-1]
}

func min(a, b int) int {
	if a < b {
		return a
	}
	return b
}

func max(a, b int) int { return -min(-a, -b) }
