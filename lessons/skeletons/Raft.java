// Your own Raft, in Java. ../manual/reference/protocol.md describes the messages.
//
// Build it with: javac -d classes Raft.java && jar cfe raft.jar Raft -C classes .
// Test it with:  raft-lab fuzz --server raft.jar

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.*;
import java.util.*;

/** One server. The lab sends it one message at a time, and `handle` calls the method for that type. */
public class Raft {
    String id;
    List<String> members;
    List<String> peers;
    int currentTerm = 0;
    String votedFor = null;
    List<Json> log = new ArrayList<>(); // entry 1 is log.get(0); each looks like {"term": 1, "command": {...}}
    int commitIndex = 0;
    String role = "follower";
    boolean resetTimer;
    List<String> outbox = new ArrayList<>();

    void onInit(Json m) {
        id = m.getString("node_id");
        members = m.getStrings("node_ids");
        peers = new ArrayList<>(members);
        peers.remove(id);
        // Level 3: after a crash, continue with what `load()` returns.
    }

    void onElectionTimeout() {
        // Level 1: become a candidate, and ask the peers for their votes.
    }

    void onRequestVote(String src, Json m) {
        // Level 1: decide, and answer with `send(src, "request_vote_res", "term", ..., "vote_granted", ...)`.
    }

    void onRequestVoteRes(String src, Json m) {
        // Level 1: count the vote.
    }

    void onHeartbeat() {
        // Level 1: send append_entries to every peer. Level 2: add the entries that it lacks.
    }

    void onAppendEntries(String src, Json m) {
        // Level 1: follow the leader, and set `resetTimer`. Level 2: store its entries, and answer.
    }

    void onAppendEntriesRes(String src, Json m) {
        // Level 2: record what the follower has, and commit what a majority has.
    }

    void onRequest(String src, Json m) {
        // Level 2: leaders append `Json.of("term", ..., "command", m)`. Level 4: answer `src` once it is committed.
        send(src, "error", "code", 11, "text", "I take no requests");
    }

    void handle(String src, Json m) {
        resetTimer = false;
        // Level 1: what does Figure 2 say about a message with a higher term?
        switch (m.getString("type")) {
            case "init" -> onInit(m);
            case "election_timeout" -> onElectionTimeout();
            case "request_vote" -> onRequestVote(src, m);
            case "request_vote_res" -> onRequestVoteRes(src, m);
            case "heartbeat" -> onHeartbeat();
            case "append_entries" -> onAppendEntries(src, m);
            case "append_entries_res" -> onAppendEntriesRes(src, m);
            case "write", "read", "cas" -> onRequest(src, m);
            default -> throw new IllegalArgumentException("`handle` has no case for " + m);
        }
        // Level 3: `save(Json.of(...))` what must survive a crash. No message has left yet.
        send("lab", "done", "term", currentTerm, "role", role, "vote", votedFor, "log", log,
                "commit", commitIndex, "reset_timer", resetTimer);
        for (String message : outbox) System.out.println(message);
        System.out.flush();
        outbox.clear();
    }

    /** Queue a message until the state is saved. After its type, give the name and the value of each field. */
    void send(String dest, String type, Object... fields) {
        outbox.add(Json.of("src", id, "dest", dest, "body", Json.of("type", type).put(fields)).toString());
    }

    /** Write a value to this server's disk. */
    static void save(Json value) {
        try (OutputStream file = new FileOutputStream("disk.json")) {
            file.write(value.toString().getBytes(UTF_8));
        } catch (IOException error) {
            throw new UncheckedIOException(error);
        }
    }

    /** Return the value that was saved last, or null. */
    static Json load() {
        if (!new File("disk.json").exists()) return null;
        try (InputStream file = new FileInputStream("disk.json")) {
            return Json.parse(new String(file.readAllBytes(), UTF_8));
        } catch (IOException error) {
            throw new UncheckedIOException(error);
        }
    }

    /** Print something for yourself. Stdout is only for messages. */
    static void debug(Object... words) {
        StringJoiner line = new StringJoiner(" ");
        for (Object word : words) line.add(String.valueOf(word));
        System.err.println(line);
    }

    public static void main(String[] args) throws IOException {
        Raft raft = new Raft();
        BufferedReader input = new BufferedReader(new InputStreamReader(System.in, UTF_8));
        for (String line = input.readLine(); line != null; line = input.readLine()) {
            Json message = Json.parse(line);
            raft.handle(message.getString("src"), message.getObject("body"));
        }
    }
}

// The rest of this file reads and writes JSON. You do not need to change it.

/**
 * A JSON object. Its values can be null, booleans, numbers, strings, Json objects, and collections or maps of these.
 * A field that is missing or null reads as 0, false, null or an empty list. Fields are written in sorted order.
 */
final class Json {
    private final Map<String, Object> fields = new TreeMap<>();

    /** Make an object from names and values, such as `Json.of("term", 1, "command", null)`. */
    static Json of(Object... pairs) {
        return new Json().put(pairs);
    }

    /** Set fields from names and values, and return this object. */
    Json put(Object... pairs) {
        if (pairs.length % 2 != 0) throw new IllegalArgumentException("each name needs a value");
        for (int i = 0; i < pairs.length; i += 2) fields.put((String) pairs[i], pairs[i + 1]);
        return this;
    }

    Set<String> names() { return fields.keySet(); }
    Object get(String name) { return fields.get(name); }
    int getInt(String name) { return get(name) == null ? 0 : ((Number) get(name)).intValue(); }
    boolean getBoolean(String name) { return get(name) != null && (Boolean) get(name); }
    String getString(String name) { return (String) get(name); }
    Json getObject(String name) { return (Json) get(name); }
    List<String> getStrings(String name) { return getList(name, String.class); }
    List<Json> getObjects(String name) { return getList(name, Json.class); }

    <T> List<T> getList(String name, Class<T> type) {
        List<T> items = new ArrayList<>();
        if (get(name) != null) for (Object item : (Collection<?>) get(name)) items.add(type.cast(item));
        return items;
    }

    @Override public boolean equals(Object other) { return other instanceof Json && toString().equals(other.toString()); }
    @Override public int hashCode() { return toString().hashCode(); }
    @Override public String toString() { return write(this, new StringBuilder()).toString(); }

    private static StringBuilder write(Object value, StringBuilder out) {
        if (value == null || value instanceof Boolean || value instanceof Number) return out.append(value);
        if (value instanceof Enum<?> constant) return write(constant.name(), out);
        if (value instanceof String text) {
            out.append('"');
            for (char c : text.toCharArray()) {
                if (c == '"' || c == '\\') out.append('\\').append(c);
                else if (c >= ' ' && c <= '~') out.append(c);
                else out.append("\\u").append(Integer.toHexString(0x10000 | c), 1, 5);
            }
            return out.append('"');
        }
        String comma = "";
        if (value instanceof Collection<?> items) {
            out.append('[');
            for (Object item : items) {
                write(item, out.append(comma));
                comma = ",";
            }
            return out.append(']');
        }
        if (value instanceof Map<?, ?> map) {
            Json object = new Json();
            for (Object key : map.keySet()) object.put(String.valueOf(key), map.get(key));
            return write(object, out);
        }
        if (value instanceof Json object) {
            out.append('{');
            for (String name : object.names()) {
                write(object.get(name), write(name, out.append(comma)).append(':'));
                comma = ",";
            }
            return out.append('}');
        }
        throw new IllegalArgumentException("JSON cannot store a " + value.getClass().getName() + "; use Json.of");
    }

    static Json parse(String text) {
        Parser parser = new Parser(text);
        Object value = parser.value();
        parser.skipSpaces();
        if (parser.at == text.length() && value instanceof Json object) return object;
        throw parser.error();
    }

    private static final class Parser {
        final String text;
        int at = 0;

        Parser(String text) { this.text = text; }

        Object value() {
            if (take("null")) return null;
            if (take("true")) return true;
            if (take("false")) return false;
            if (take("\"")) return restOfString();
            if (take("[")) {
                List<Object> items = new ArrayList<>();
                while (!take("]")) {
                    if (!items.isEmpty()) expect(",");
                    items.add(value());
                }
                return items;
            }
            if (take("{")) {
                Json object = new Json();
                while (!take("}")) {
                    if (!object.fields.isEmpty()) expect(",");
                    expect("\"");
                    String name = restOfString();
                    expect(":");
                    object.fields.put(name, value());
                }
                return object;
            }
            int start = at;
            while (at < text.length() && "+-.0123456789eE".indexOf(text.charAt(at)) >= 0) at++;
            if (at == start) throw error();
            String number = text.substring(start, at);
            try {
                long whole = Long.parseLong(number);
                if (whole == (int) whole) return (int) whole;
                return whole;
            } catch (NumberFormatException notWhole) {
                return Double.parseDouble(number);
            }
        }

        String restOfString() {
            StringBuilder out = new StringBuilder();
            for (char c = next(); c != '"'; c = next()) {
                if (c != '\\') {
                    out.append(c);
                } else if ((c = next()) == 'u') {
                    out.append((char) Integer.parseInt(new String(new char[] {next(), next(), next(), next()}), 16));
                } else {
                    int escape = "\"\\/bfnrt".indexOf(c);
                    if (escape < 0) throw error();
                    out.append("\"\\/\b\f\n\r\t".charAt(escape));
                }
            }
            return out.toString();
        }

        char next() {
            if (at == text.length()) throw error();
            return text.charAt(at++);
        }

        void skipSpaces() {
            while (at < text.length() && text.charAt(at) <= ' ') at++;
        }

        boolean take(String word) {
            skipSpaces();
            if (!text.startsWith(word, at)) return false;
            at += word.length();
            return true;
        }

        void expect(String word) {
            if (!take(word)) throw error();
        }

        RuntimeException error() {
            return new IllegalArgumentException("invalid JSON at position " + at + " of " + text);
        }
    }
}
