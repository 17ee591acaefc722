package io.balsa.client;

/** Lets a simulated connection learn of new members, as one from {@link Connection#open(String...)} does. */
public final class MemberLearning {
    private MemberLearning() {}

    public static void start(Connection connection) {
        ActorTransport.of(connection).tell(new RaftClient.LearnMembers());
    }
}
