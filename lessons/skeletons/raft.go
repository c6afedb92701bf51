// Your own Raft, in Go. ../manual/reference/protocol.md describes the messages.
//
// Build it with: go build -o my-raft raft.go
// Test it with:  raft-lab fuzz --server ./my-raft
package main

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
)

// Body has the fields of all types of messages. Add any fields that you need.
type Body struct {
	Type string `json:"type"`

	// From the lab
	NodeID  string   `json:"node_id,omitempty"`
	NodeIDs []string `json:"node_ids,omitempty"`

	// Between servers
	Term         int     `json:"term,omitempty"`
	LastLogIndex int     `json:"last_log_index,omitempty"`
	LastLogTerm  int     `json:"last_log_term,omitempty"`
	VoteGranted  bool    `json:"vote_granted,omitempty"`
	PrevLogIndex int     `json:"prev_log_index,omitempty"`
	PrevLogTerm  int     `json:"prev_log_term,omitempty"`
	Entries      []Entry `json:"entries,omitempty"`
	LeaderCommit int     `json:"leader_commit,omitempty"`
	Success      bool    `json:"success,omitempty"`
	MatchIndex   int     `json:"match_index,omitempty"`

	// From and to clients
	Key     string   `json:"key,omitempty"`
	Value   string   `json:"value,omitempty"`
	From    string   `json:"from,omitempty"`
	To      string   `json:"to,omitempty"`
	Members []string `json:"members,omitempty"`
	Code    int      `json:"code,omitempty"`
	Text    string   `json:"text,omitempty"`
}

// Entry is an entry of the log.
type Entry struct {
	Term    int   `json:"term"`
	Command *Body `json:"command"` // a client's request, or nil for a no-op
}

// Raft is one server. The lab sends it one message at a time, and `handle` calls the method for that type.
type Raft struct {
	id          string
	members     []string
	peers       []string
	currentTerm int
	votedFor    string  // "" if this server has not voted
	log         []Entry // entry 1 is log[0]
	commitIndex int
	role        string
	resetTimer  bool
	outbox      bytes.Buffer
}

func (r *Raft) onInit(m Body) {
	r.id, r.members, r.role, r.log = m.NodeID, m.NodeIDs, "follower", []Entry{}
	for _, name := range r.members {
		if name != r.id {
			r.peers = append(r.peers, name)
		}
	}
	// Level 3: after a crash, continue with what `load(&…)` reads.
}

func (r *Raft) onElectionTimeout() {
	// Level 1: become a candidate, and ask the peers for their votes.
}

func (r *Raft) onRequestVote(src string, m Body) {
	// Level 1: decide, and answer with `r.send(src, Body{Type: "request_vote_res", Term: …, VoteGranted: …})`.
}

func (r *Raft) onRequestVoteRes(src string, m Body) {
	// Level 1: count the vote.
}

func (r *Raft) onHeartbeat() {
	// Level 1: send append_entries to every peer. Level 2: add the entries that it lacks.
}

func (r *Raft) onAppendEntries(src string, m Body) {
	// Level 1: follow the leader, and set `r.resetTimer`. Level 2: store its entries, and answer.
}

func (r *Raft) onAppendEntriesRes(src string, m Body) {
	// Level 2: record what the follower has, and commit what a majority has.
}

func (r *Raft) onRequest(src string, m Body) {
	// Level 2: leaders append `Entry{Term: …, Command: &m}`. Level 4: answer `src` once it is committed.
	r.send(src, Body{Type: "error", Code: 11, Text: "I take no requests"})
}

func (r *Raft) handle(src string, m Body) {
	r.resetTimer = false
	// Level 1: what does Figure 2 say about a message with a higher term?
	switch m.Type {
	case "init":
		r.onInit(m)
	case "election_timeout":
		r.onElectionTimeout()
	case "request_vote":
		r.onRequestVote(src, m)
	case "request_vote_res":
		r.onRequestVoteRes(src, m)
	case "heartbeat":
		r.onHeartbeat()
	case "append_entries":
		r.onAppendEntries(src, m)
	case "append_entries_res":
		r.onAppendEntriesRes(src, m)
	case "write", "read", "cas":
		r.onRequest(src, m)
	default:
		panic("`handle` has no case for " + m.Type)
	}
	// Level 3: `save(…)` what must survive a crash. No message has left yet.
	r.send("lab", map[string]any{
		"type":        "done",
		"term":        r.currentTerm,
		"role":        r.role,
		"vote":        r.votedFor,
		"log":         r.log,
		"commit":      r.commitIndex,
		"reset_timer": r.resetTimer,
	})
	_, err := r.outbox.WriteTo(os.Stdout)
	check(err)
}

// send queues a message. `handle` writes it after the state is saved.
func (r *Raft) send(dest string, body any) {
	check(json.NewEncoder(&r.outbox).Encode(map[string]any{"src": r.id, "dest": dest, "body": body}))
}

// save writes a value to this server's disk. Go saves only the fields whose names begin with a capital letter.
func save(value any) {
	text, err := json.Marshal(value)
	check(err)
	check(os.WriteFile("disk.json", text, 0o644))
}

// load reads the value that was saved last into a pointer. It returns false if there is none.
func load(pointer any) bool {
	text, err := os.ReadFile("disk.json")
	if errors.Is(err, os.ErrNotExist) {
		return false
	}
	check(err)
	check(json.Unmarshal(text, pointer))
	return true
}

// debug prints something for yourself. Stdout is only for messages.
func debug(words ...any) {
	fmt.Fprintln(os.Stderr, words...)
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}

func main() {
	var raft Raft
	input := json.NewDecoder(os.Stdin)
	for {
		var message struct {
			Src  string
			Body Body
		}
		err := input.Decode(&message)
		if err == io.EOF {
			return
		}
		check(err)
		raft.handle(message.Src, message.Body)
	}
}
