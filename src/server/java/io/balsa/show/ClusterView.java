package io.balsa.show;

import io.balsa.InternalApi;
import io.balsa.client.GroupAnswers;
import io.balsa.client.Survey;
import io.balsa.model.Advice;
import io.balsa.model.FormatLevel;
import io.balsa.model.ShardSet;
import io.balsa.protocol.reply.AdminReply.FormatLevels;
import io.balsa.protocol.reply.AdminReply.Peer;
import io.balsa.protocol.reply.AdminReply.Replica;
import io.balsa.protocol.reply.AdminReply.Status;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;

/**
 * The state of a cluster for its operators: what each member reports about itself, what the leader reports about the
 * others, and which members did not answer.
 *
 * @param term the newest term that a member reported
 * @param leader the leader of that term, if a member knows it
 * @param quorum whether that leader hears a majority, as it reports itself or, when it does not answer, as its
 *     followers do
 * @param nodes by id
 */
@InternalApi
public record ClusterView(
        String cluster,
        String group,
        long term,
        Optional<String> leader,
        boolean quorum,
        NavigableMap<String, Node> nodes) {

    private static final String LEADER = "leader";
    private static final double MEBIBYTE = 1 << 20;
    private static final String[] HEADINGS = {
        "NODE", "ROLE", "VOTER", "TERM", "VOTED", "LAST", "COMMIT", "APPLIED", "SNAPSHOT", "TRAILS", "CONTACT", "STATE"
    };

    /**
     * One member.
     *
     * @param address where it was asked
     * @param isVoter whether its vote counts, by the newest configuration
     * @param isOutgoing whether its vote counts only until the current change of members is done
     * @param status its own report; empty when it did not answer
     * @param seen the leader's report on it; empty when there is no leader, or it is the leader itself
     * @param trails how many entries its log is behind the longest known one; empty when this is unknown
     */
    public record Node(
            String id,
            String address,
            boolean isVoter,
            boolean isOutgoing,
            Optional<Status> status,
            Optional<Peer> seen,
            OptionalLong trails) {
        /** Returns follower, pre-candidate, candidate or leader; unknown when the member does not answer. */
        public String role() {
            return status.map(ClusterView::role).orElse("unknown");
        }

        /**
         * Returns whether the member votes: yes, no, or outgoing, that is only until the current change of members is
         * done.
         */
        public String vote() {
            return isOutgoing ? "outgoing" : isVoter ? "yes" : "no";
        }

        /**
         * Returns the state in one word: unreachable, leading, the leader's state for this follower, or connected when
         * there is no leader.
         */
        public String state() {
            if (status.isEmpty()) {
                return "unreachable";
            }
            return role().equals(LEADER) ? "leading" : seen.map(Peer::state).orElse("connected");
        }

        /**
         * Returns the milliseconds since the leader last heard from this member, 0 for the leader itself, or null if
         * unknown.
         */
        public Long lastContact() {
            if (role().equals(LEADER)) {
                return 0L;
            }
            return seen.map(Peer::lastContactMs).filter(ms -> ms >= 0).orElse(null);
        }

        /**
         * Returns the milliseconds since this member last heard from the leader that it follows, or null if unknown.
         */
        public Long leaderContact() {
            return status.flatMap(own -> own.leader().flatMap(leader -> peer(own, leader)))
                    .map(Peer::lastContactMs)
                    .filter(ms -> ms >= 0)
                    .orElse(null);
        }
    }

    /**
     * Combines the answers. The newest one decides who is a member; nodes that it does not name are left out, even if
     * they run.
     *
     * @param asked all addresses that were asked, by the member's id if a configuration names it, otherwise by the
     *     address itself
     * @param answers at least one, by the address that gave it
     */
    public static ClusterView of(Map<String, String> asked, Map<String, Status> answers) {
        Status newest = Survey.newest(answers.values());
        Optional<Status> leading = leading(answers.values());
        NavigableMap<String, String> addresses = addresses(asked, answers);
        NavigableMap<String, Node> nodes = new TreeMap<>();
        addresses.entrySet().removeIf(node -> isGone(node.getKey(), node.getValue(), newest));
        addresses.forEach((id, address) -> nodes.put(id, node(id, address, answers)));
        boolean quorum = leading.map(Status::quorum)
                .orElse(newest.quorum() && newest.leader().isPresent());
        return new ClusterView(newest.cluster(), newest.group(), newest.term(), newest.leader(), quorum, nodes);
    }

    /** Returns the leader's own status, if the leader answered and no newer term is known. */
    public Optional<Status> leading() {
        return leading(statuses());
    }

    /** Whether a leader answers and takes requests. During a transfer it still has the role, but names no leader. */
    public boolean isLed() {
        return leading().isPresent() && leader.isPresent();
    }

    /**
     * Returns the member with the most up-to-date log among those that answered: the one to ask when there is no
     * leader.
     */
    public Optional<Node> mostUpToDate() {
        Comparator<Node> byLog = Comparator.comparing(node -> node.status().orElseThrow(), ClusterView::compareLogs);
        return answering().stream().max(byLog);
    }

    /** Returns the leader's address, if a member knows it. */
    public Optional<String> leaderAddress() {
        return leader.map(nodes::get).map(Node::address);
    }

    /** Returns the members that answered. */
    public List<Node> answering() {
        return nodes.values().stream().filter(node -> node.status().isPresent()).toList();
    }

    /** Whether this is the main group of a cluster with shards. */
    public boolean hasShards() {
        return !shardSets().isEmpty();
    }

    public List<ShardSet> shardSets() {
        return statuses().stream()
                .flatMap(status -> status.shards().stream())
                .distinct()
                .toList();
    }

    public List<String> shardGroups() {
        return shardSets().stream().flatMap(set -> set.groups().stream()).toList();
    }

    /** Returns the answers of the members. */
    public List<Status> statuses() {
        return nodes.values().stream().flatMap(node -> node.status().stream()).toList();
    }

    /** Returns the member whose log to show: the leader, or without one the {@link #mostUpToDate} member. */
    public Optional<Node> logSource() {
        return leading().map(status -> nodes.get(status.node())).or(this::mostUpToDate);
    }

    /** Returns the reason why {@link #isLed} is false. */
    public String whyNoLeader() {
        return leader.map(silent -> "the leader " + silent + " does not answer")
                .or(() -> leading().map(last -> last.node() + " is transferring its leadership"))
                .orElse("there is no leader in term " + term);
    }

    /** Returns the answer that names the leader; empty when no member knows one. */
    public Optional<Answer> leaderAnswer() {
        record Leader(String leader, String address, long term) {}
        String address = leaderAddress().orElse(null);
        return leader.map(id -> {
            TextTable table = new TextTable("LEADER", "ADDRESS", "TERM").row(id, address, term);
            return Answer.of(new Leader(id, address, term), id, table.aligned().stripTrailing());
        });
    }

    public Answer toAnswer() {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("clusterId", cluster);
        json.put("group", group);
        json.put("term", term);
        json.put("leader", leader.orElse(null));
        json.put("quorum", quorumWord());
        json.put("quorumSize", quorumSize());
        json.put("voters", voters());
        json.put("nodes", nodes.values().stream().map(ClusterView::fields).toList());
        json.put("formatLevel", formatLevel());
        if (hasShards()) {
            json.put("shards", shardGroups().size());
            json.put("sets", shardSets());
        }
        TextTable table = new TextTable(HEADINGS);
        nodes.values().forEach(node -> table.row(cells(node)));
        String title = "cluster " + cluster + "  group " + group + "  term " + term + "  leader "
                + leader.orElse("none") + "  quorum " + quorumWord() + " (" + attendance() + ")"
                + "  format level " + formatLevel();
        return Answer.of(json, title + usage() + StoreTable.usage(this), table)
                .followedBy(StoreTable.of(this) + VersionTable.of(this) + RaisedAlarm.table(RaisedAlarm.in(this)));
    }

    /** Returns how much of its quota the state uses, for the title; nothing when there is no quota. */
    private String usage() {
        return logSource()
                .flatMap(Node::status)
                .flatMap(Status::replica)
                .filter(replica -> replica.quotaBytes() > 0)
                .map(replica -> String.format(
                        Locale.ROOT,
                        "  state %.1f of %.1f MiB",
                        replica.usedBytes() / MEBIBYTE,
                        replica.quotaBytes() / MEBIBYTE))
                .orElse("");
    }

    /** Returns the format level of the cluster, as far as the members that answered know it. */
    public int formatLevel() {
        return statuses().stream()
                .mapToInt(status -> formats(status).cluster())
                .max()
                .orElse(FormatLevel.FIRST);
    }

    /** Returns the format levels of a member. Versions that do not report them know only the first level. */
    public static FormatLevels formats(Status status) {
        return status.formats().orElse(new FormatLevels(FormatLevel.FIRST, FormatLevel.FIRST, FormatLevel.FIRST));
    }

    private long voters() {
        return nodes.values().stream().filter(Node::isVoter).count();
    }

    /** During a change of members, a majority of the old voters and one of the new are needed, so no number is. */
    private String attendance() {
        long answering = answering().stream().filter(Node::isVoter).count();
        boolean isChanging = nodes.values().stream().anyMatch(Node::isOutgoing);
        if (quorum && answering < quorumSize()) {
            return answering + " of " + voters() + " voters answer this client; the leader hears a majority";
        }
        return answering + " of " + voters() + " voters answer, "
                + (isChanging ? "members are changing" : quorumSize() + " needed");
    }

    private long quorumSize() {
        return voters() / 2 + 1;
    }

    private String quorumWord() {
        return quorum ? "ok" : "lost";
    }

    private static Map<String, Object> fields(Node node) {
        Optional<Status> status = node.status();
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("id", node.id());
        fields.put("address", node.address());
        fields.put("reachable", status.isPresent());
        fields.put("role", node.role());
        fields.put("voter", node.isVoter());
        fields.put("term", status.map(Status::term).orElse(null));
        fields.put("votedFor", status.flatMap(Status::votedFor).orElse(null));
        fields.put("last", status.map(s -> s.last().index()).orElse(null));
        fields.put("durable", status.map(s -> s.durable().index()).orElse(null));
        fields.put("commit", status.map(Status::commitIndex).orElse(null));
        fields.put("applied", status.map(Status::applied).orElse(null));
        fields.put("snapshotIndex", status.map(Status::snapshotIndex).orElse(null));
        fields.put("trails", node.trails().isPresent() ? node.trails().getAsLong() : null);
        fields.put("lastContact", node.lastContact());
        fields.put("state", node.state());
        fields.put("storageId", status.map(Status::storage).orElse(null));
        fields.put("leaderContact", node.leaderContact());
        fields.put("formatLevel", status.map(s -> formats(s).agreed()).orElse(null));
        putReplica(status.flatMap(Status::replica), fields);
        return fields;
    }

    private static void putReplica(Optional<Replica> replica, Map<String, Object> fields) {
        fields.put("generation", replica.map(Replica::generation).orElse(null));
        fields.put("usedBytes", replica.map(Replica::usedBytes).orElse(null));
        fields.put("quotaBytes", replica.map(Replica::quotaBytes).orElse(null));
        fields.put("sessions", replica.map(Replica::sessions).orElse(null));
        fields.put("agreedIndex", replica.map(Replica::agreedIndex).orElse(null));
        fields.put("alarms", replica.map(Replica::alarms).orElse(List.of()));
        fields.put("versions", replica.map(Replica::versions).orElse(List.of()));
        fields.put("store", replica.flatMap(Replica::store).orElse(null));
    }

    private static Object[] cells(Node node) {
        Map<String, Object> fields = fields(node);
        Long contact = node.lastContact();
        List<Object> cells = new ArrayList<>(List.of(node.id(), node.role(), node.vote()));
        for (String field : List.of("term", "votedFor", "last", "commit", "applied", "snapshotIndex", "trails")) {
            cells.add(fields.get(field));
        }
        cells.add(contact == null ? null : contact + " ms");
        cells.add(node.state());
        return cells.toArray();
    }

    private static Optional<Status> leading(Collection<Status> answers) {
        return answers.isEmpty()
                ? Optional.empty()
                : Optional.of(Survey.newest(answers)).filter(Survey::leads);
    }

    private static NavigableMap<String, String> addresses(Map<String, String> asked, Map<String, Status> answers) {
        NavigableMap<String, String> addresses = new TreeMap<>();
        answers.values().forEach(status -> status.peers().forEach(peer -> addresses.put(peer.node(), peer.address())));
        answers.forEach((address, status) -> addresses.put(status.node(), address));
        asked.forEach((id, address) -> {
            if (!addresses.containsValue(address)) {
                addresses.putIfAbsent(id, address);
            }
        });
        return addresses;
    }

    /**
     * Returns true for a node that is named by an outdated configuration or by the operator and is no longer a member.
     */
    private static boolean isGone(String id, String address, Status newest) {
        boolean named = !id.equals(address);
        return named && !newest.peers().isEmpty() && peer(newest, id).isEmpty();
    }

    private static Node node(String id, String address, Map<String, Status> answers) {
        Optional<Status> own = answers.values().stream()
                .filter(status -> status.node().equals(id))
                .findFirst();
        Status last = Survey.newest(answers.values());
        Optional<Peer> newest = peer(last, id);
        Optional<Peer> seen = leading(answers.values()).flatMap(leader -> peer(leader, id));
        boolean voter = newest.map(Peer::voter).orElse(last.peers().isEmpty());
        boolean outgoing = newest.map(Peer::outgoing).orElse(false);
        return new Node(id, address, voter, outgoing, own, seen, trails(own, seen, answers.values()));
    }

    private static Optional<Peer> peer(Status status, String id) {
        return status.peers().stream().filter(peer -> peer.node().equals(id)).findFirst();
    }

    private static OptionalLong trails(Optional<Status> own, Optional<Peer> seen, Collection<Status> answers) {
        long longest = answers.stream()
                .mapToLong(status -> status.last().index())
                .max()
                .orElse(0);
        long known = leading(answers).map(leader -> leader.last().index()).orElse(longest);
        Optional<Long> reached = own.map(status -> status.last().index())
                .or(() -> seen.map(Peer::matchIndex).filter(index -> index > 0));
        return reached.map(index -> OptionalLong.of(Math.max(0, known - index))).orElse(OptionalLong.empty());
    }

    /** Returns the role in lower case with dashes. Servers report the name of the class, for example PreCandidate. */
    private static String role(Status status) {
        return status.role().replaceAll("(?<=[a-z])(?=[A-Z])", "-").toLowerCase(Locale.ROOT);
    }

    private static int compareLogs(Status one, Status other) {
        boolean atLeast = one.last().isAtLeastAsUpToDateAs(other.last());
        boolean atMost = other.last().isAtLeastAsUpToDateAs(one.last());
        return Boolean.compare(atLeast, atMost);
    }

    /** Returns the view for the answers that the {@link io.balsa.client.Administration} has got. */
    public static ClusterView from(GroupAnswers answers) {
        return of(Map.of(), answers.byAddress());
    }

    /** The reverse of {@link #from}. */
    public GroupAnswers answers() {
        Map<String, Status> byAddress = new TreeMap<>();
        answering().forEach(node -> byAddress.put(node.address(), node.status().orElseThrow()));
        return new GroupAnswers(byAddress);
    }

    /** Returns the command line that runs a verb in this group. */
    public String command(String verb) {
        return Advice.command(group, verb);
    }
}
