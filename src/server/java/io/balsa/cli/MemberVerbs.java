package io.balsa.cli;

import static io.balsa.cli.failure.Blocking.await;

import io.balsa.cli.failure.Failure;
import io.balsa.client.MemberAdmin;
import io.balsa.config.PeerList;
import io.balsa.model.Advice;
import io.balsa.model.PeerAddress;
import io.balsa.model.Scope;
import io.balsa.model.ShardSet;
import io.balsa.protocol.Members;
import io.balsa.show.Answer;
import io.balsa.show.ClusterView;
import io.balsa.show.Covers;
import io.balsa.show.MemberList;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The verbs that show and change the members of the cluster (§6). */
final class MemberVerbs {
    private MemberVerbs() {}

    @Command(
            name = "member",
            description = "Shows or changes the members of the cluster.",
            subcommands = {
                ShowList.class,
                Add.class,
                Promote.class,
                Demote.class,
                Remove.class,
                Replace.class,
                AwaitStopVerb.class,
                AwaitVoteVerb.class
            })
    static final class Member {}

    @Command(name = "list", description = "Lists the members, their addresses, and whether they vote.")
    @Covers(Scope.GROUP)
    static final class ShowList extends Verb {
        @Override
        void run(ClientMain client) {
            client.print(MemberList.of(client.cluster().view()));
        }
    }

    /** A verb that changes the members. */
    abstract static class ChangeVerb extends Verb {
        @Option(
                names = "--force-without-quorum",
                description = "Makes the change even if no majority of the new voters responds. The cluster may"
                        + " then be unavailable until a majority does.")
        private boolean withoutQuorum;

        /** Asks the leader for this change. Returns the view of the cluster after the change is committed. */
        final ClusterView change(ClientMain client, Members members) {
            commit(client, members);
            return viewAfterChange(client);
        }

        /** Asks the leader for this change. Returns its answer after the change is committed. */
        final MemberAdmin.Committed commit(ClientMain client, Members members) {
            return await(client.administration().members().begin(withoutQuorum ? members.forced() : members));
        }

        static ClusterView viewAfterChange(ClientMain client) {
            return ClusterView.from(await(client.administration().members().afterChange()));
        }
    }

    @Command(
            name = "add",
            description =
                    "Adds a non-voting member (learner), and prints the complete configuration file for its node.")
    @Covers(Scope.CLUSTER)
    static final class Add extends ChangeVerb {
        @Parameters(index = "0", paramLabel = "ID", description = "The name of the new node.")
        private String id;

        @Parameters(index = "1", paramLabel = "REF", description = "Its address: " + PeerAddress.FORM)
        private String address;

        @Override
        void run(ClientMain client) {
            String full = checkedAddress(id, address);
            ClusterView view = change(client, Members.adding(Map.of(id, full)));
            client.print(joinConfig(view, id, full));
            if (view.hasShards()) {
                client.output().remark("add raft.shards as on the other nodes; once it runs: client.sh shard balance");
            }
        }
    }

    /** A verb that changes one or more members in the same way. */
    abstract static class SeveralVerb extends ChangeVerb {
        @Parameters(arity = "1..*", paramLabel = "ID", description = "The names of the members.")
        private List<String> ids;

        abstract Members changeOf(String... members);

        @Override
        final void run(ClientMain client) {
            client.print(MemberList.of(change(client, changeOf(ids.toArray(String[]::new)))));
        }
    }

    @Command(name = "promote", description = "Promotes members to voters as soon as they have caught up with the log.")
    @Covers(Scope.CLUSTER)
    static final class Promote extends SeveralVerb {
        @Override
        Members changeOf(String... members) {
            return Members.promoting(members);
        }
    }

    @Command(name = "demote", description = "Demotes voters to learners. They stay in the cluster.")
    @Covers(Scope.CLUSTER)
    static final class Demote extends SeveralVerb {
        @Override
        Members changeOf(String... members) {
            return Members.demoting(members);
        }
    }

    @Command(name = "remove", description = "Removes members. Stop their nodes afterwards.")
    @Covers(Scope.CLUSTER)
    static final class Remove extends SeveralVerb {
        @Override
        Members changeOf(String... members) {
            return Members.removing(members);
        }
    }

    @Command(
            name = "replace",
            description = {
                "Replaces a member: removes OLD once the new node NEW has the whole log.",
                "With only OLD, it lets that node rejoin with an empty data folder."
            })
    @Covers(Scope.CLUSTER)
    static final class Replace extends ChangeVerb {
        @Parameters(index = "0", paramLabel = "OLD", description = "The member to replace.")
        private String old;

        @Parameters(index = "1", arity = "0..1", paramLabel = "NEW", description = "The name of the new node.")
        private String id;

        @Parameters(index = "2", arity = "0..1", paramLabel = "REF", description = "The address of NEW, as HOST:PORT.")
        private String address;

        @Override
        void run(ClientMain client) {
            ClusterView before =
                    ClusterView.from(await(client.administration().group().awaitLeader()));
            ClusterView.Node member = before.nodes().get(old);
            // After a replacement OLD is gone and NEW is there. The leader knows whether this is its repetition.
            boolean mayBeMade = address != null && before.nodes().containsKey(id);
            if (member == null && !mayBeMade) {
                throw Failure.notAMember(old);
            } else if (id == null) {
                renew(client, member);
            } else if (address == null) {
                throw Failure.usage(
                        "the address of " + id + " is missing",
                        "client.sh member replace " + old + " " + id + " HOST:PORT");
            } else {
                List<String> promote = member != null && member.isVoter() ? List.of(id) : List.of();
                Map<String, String> add = Map.of(id, checkedAddress(id, address));
                ClusterView after =
                        change(client, new Members(add, promote, List.of(), List.of(old), List.of(), false));
                remarkIfLearner(client, after, id);
                client.print(MemberList.of(after));
            }
        }

        private void renew(ClientMain client, ClusterView.Node member) {
            MemberAdmin.Committed committed = commit(client, Members.renewing(old));
            boolean discovery = committed.answer().discovery().orElse(false);
            ClusterView after = viewAfterChange(client);
            Answer file = joinConfig(after, old, member.address());
            remarkIfLearner(client, after, old);
            client.print(discovery ? onlyForScripts(file, member) : file);
            committed.requireWhole();
        }

        /** A replacement that was interrupted has taken the vote, and its repetition finds none to give back. */
        private static void remarkIfLearner(ClientMain client, ClusterView view, String member) {
            if (view.nodes().containsKey(member)
                    && !view.nodes().get(member).isVoter()
                    && !ShardSet.mayBeShard(view.group())) {
                client.output()
                        .remark(member + " has no vote; to give it one: " + view.command("member promote " + member));
            }
        }
    }

    /** Nodes of {@code raft.discovery} need no file of their own, so a person is told the result instead. */
    private static Answer onlyForScripts(Answer file, ClusterView.Node member) {
        String text = new String(file.in(Answer.Format.TEXT), StandardCharsets.UTF_8).stripTrailing();
        String result = member.isVoter() ? " votes with its new data folder" : " may return with an empty data folder";
        return Answer.of(file.json(), text, member.id() + result);
    }

    /**
     * Asks the leader of this view for a change once, for a verb that looks at the members again afterwards.
     *
     * @param words the change as the arguments of {@code client.sh member}, for the remark on its outcome
     * @return whether the leader has confirmed it
     */
    static boolean offer(ClientMain client, ClusterView view, Members members, String words) {
        try {
            await(client.administration().members().offer(view.answers(), members));
            client.output().remark("member " + words + ": done");
            return true;
        } catch (Failure failure) {
            client.output().remark("member " + words + ": " + failure.getMessage());
            return false;
        }
    }

    /** Returns the full form of the address of a new member. */
    static String checkedAddress(String id, String address) {
        try {
            PeerAddress.parse(address);
        } catch (IllegalArgumentException invalid) {
            throw Failure.usage(
                    address + " " + invalid.getMessage(), Advice.run("member list shows the addresses of the members"));
        }
        new PeerList().add(id, address).ifPresent(why -> {
            throw Failure.usage(address + " cannot be a member", "it " + why);
        });
        return PeerAddress.expand(address);
    }

    private static Answer joinConfig(ClusterView view, String id, String address) {
        NavigableMap<String, String> peers = new TreeMap<>();
        view.nodes().values().forEach(node -> peers.put(node.id(), node.address()));
        peers.put(id, address);
        return JoinConfig.of(view.cluster(), view.group(), id, peers);
    }
}
