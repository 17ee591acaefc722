package io.balsa.show;

import io.balsa.InternalApi;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;

/** The list of members, with the members that vote. */
@InternalApi
public final class MemberList {
    private MemberList() {}

    private record Member(String id, String address, boolean voter, String state, String role, OptionalLong trails) {}

    public static Answer of(ClusterView view) {
        TextTable table = new TextTable("NODE", "ADDRESS", "VOTER", "STATE");
        List<Member> members = new ArrayList<>();
        for (ClusterView.Node node : view.nodes().values()) {
            table.row(node.id(), node.address(), node.vote(), node.state());
            String role = node.isOutgoing() ? "outgoing" : node.isVoter() ? "voter" : "learner";
            members.add(new Member(node.id(), node.address(), node.isVoter(), node.state(), role, node.trails()));
        }
        return Answer.of(Map.of("members", members), table);
    }
}
