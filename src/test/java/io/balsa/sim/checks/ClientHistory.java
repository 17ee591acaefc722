package io.balsa.sim.checks;

import io.balsa.sim.fixture.Fingerprint;
import io.balsa.sim.runtime.Violation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * What clients requested and what they were answered. At the end it is checked against the list of words that all
 * servers have agreed on.
 *
 * <p>Every command adds a word that no other command adds, and the state is the list of all words. So linearizability
 * is a matter of order. A read returns a beginning of the final list: with every word that was acknowledged before the
 * read was sent, and without any that was requested only after the read was answered. A word that was requested after
 * another one had been acknowledged stands after that one.
 */
public final class ClientHistory {
    private final Map<String, Integer> invoked = new HashMap<>();
    private final Map<String, Long> acknowledged = new TreeMap<>();
    private final Map<String, Integer> answered = new HashMap<>();
    private final Set<String> refused = new HashSet<>();
    private final Set<String> repeated = new HashSet<>();
    private final Map<String, String> senders = new HashMap<>();
    private final List<Read> reads = new ArrayList<>();
    private final List<String> orderOfAcknowledgement = new ArrayList<>();
    private int now;
    private int longestRead;

    /** A read, with what was certain when it was sent, and when it was answered. */
    private record Read(Fingerprint seen, int acknowledgedBefore, int shortest, int answered) {}

    /**
     * What is certain when a read is sent: how many words are acknowledged, and how long the longest list is that a
     * read has returned.
     */
    public record ReadStart(int acknowledged, int shortest) {}

    public void recordInvocation(String word) {
        invoked.put(word, now++);
    }

    /** Records a word of a client whose commands must be applied in the order in which it sends them. */
    public void recordInvocation(String word, String client) {
        recordInvocation(word);
        senders.put(word, client);
    }

    /**
     * The network delivers the request with this word twice, which no connection does in production. A server may
     * refuse one copy and take the other; then the client cannot know that its command was applied.
     */
    public void recordDuplicate(String word) {
        repeated.add(word);
    }

    public void recordAcknowledgement(String word, long index) {
        Long first = acknowledged.putIfAbsent(word, index);
        if (first == null) {
            orderOfAcknowledgement.add(word);
            answered.put(word, now++);
        } else if (first != index) {
            throw new Violation("Exactly once", word + " was applied at " + first + " and at " + index);
        }
    }

    /** The answer says that the command was not applied. */
    public void recordRefusal(String word) {
        refused.add(word);
    }

    public ReadStart beginRead() {
        return new ReadStart(orderOfAcknowledgement.size(), longestRead);
    }

    /** Begins a read that may be stale: no word is certain to be in it. */
    public ReadStart beginStaleRead() {
        return new ReadStart(0, 0);
    }

    public void endRead(ReadStart start, Fingerprint seen) {
        reads.add(new Read(seen, start.acknowledged(), start.shortest(), now++));
        longestRead = Math.max(longestRead, seen.length());
    }

    public int acknowledgements() {
        return acknowledged.size();
    }

    public int readCount() {
        return reads.size();
    }

    public int refusals() {
        return refused.size();
    }

    /** Compares everything with the final list. */
    public void check(List<String> words) {
        Map<String, Integer> places = new HashMap<>();
        for (String word : words) {
            require(places.put(word, places.size()) == null, "Exactly once", word + " is there twice");
            require(invoked.containsKey(word), "Every command was requested", word);
            boolean applied = refused.contains(word) && !repeated.contains(word);
            require(!applied, "Refused commands are not applied", word);
        }
        for (String word : acknowledged.keySet()) {
            require(places.containsKey(word), "Acknowledged commands stay", word + " is gone");
        }
        checkOrderOfIndexes(words);
        Prefixes prefixes = prefixes(words, places);
        answered.forEach((word, time) -> {
            int latest = prefixes.lastInvoked().get(places.get(word));
            require(latest < time, "Writes keep their order", "a word that was requested after the answer to " + word);
        });
        reads.forEach(read -> check(read, prefixes));
    }

    /**
     * Requires that no word is applied behind a later one of its client, whatever the client was told.
     *
     * @return how many words were compared with an earlier one
     */
    public int checkOrderOfClients(List<String> applied) {
        Map<String, String> newest = new HashMap<>();
        List<String> words = applied.stream().filter(senders::containsKey).toList();
        for (String word : words) {
            String before = newest.put(senders.get(word), word);
            boolean inOrder = before == null || invoked.get(before) < invoked.get(word);
            require(inOrder, "A client's commands keep their order", word + " is behind " + before);
        }
        return words.size() - newest.size();
    }

    /**
     * The beginnings of the final list, with which reads are compared.
     *
     * @param fingerprints of the beginning with this many words
     * @param lastInvoked when the last word of the beginning with this many words was requested
     * @param lastPlaces the last place in the list of the words that were acknowledged first, by their number
     */
    private record Prefixes(List<Fingerprint> fingerprints, List<Integer> lastInvoked, List<Integer> lastPlaces) {}

    private Prefixes prefixes(List<String> words, Map<String, Integer> places) {
        List<Fingerprint> fingerprints = new ArrayList<>(List.of(Fingerprint.EMPTY));
        List<Integer> lastInvoked = new ArrayList<>(List.of(-1));
        for (String word : words) {
            fingerprints.add(fingerprints.get(fingerprints.size() - 1).and(word));
            lastInvoked.add(Math.max(lastInvoked.get(lastInvoked.size() - 1), invoked.get(word)));
        }
        List<Integer> lastPlaces = new ArrayList<>(List.of(-1));
        for (String word : orderOfAcknowledgement) {
            lastPlaces.add(Math.max(lastPlaces.get(lastPlaces.size() - 1), places.get(word)));
        }
        return new Prefixes(fingerprints, lastInvoked, lastPlaces);
    }

    private void checkOrderOfIndexes(List<String> words) {
        long last = 0;
        for (String word : words) {
            Long index = acknowledged.get(word);
            require(index == null || index > last, "Indexes follow the order of the log", word + " at " + index);
            last = index == null ? last : index;
        }
    }

    private static void check(Read read, Prefixes prefixes) {
        int length = read.seen().length();
        List<Fingerprint> fingerprints = prefixes.fingerprints();
        boolean beginning =
                length < fingerprints.size() && fingerprints.get(length).equals(read.seen());
        require(beginning, "Reads see a beginning of the list", length + " words that are not its first");
        require(length >= read.shortest(), "Reads never go back", length + " after " + read.shortest());
        int due = prefixes.lastPlaces().get(read.acknowledgedBefore());
        require(due < length, "Reads see what was acknowledged before", "number " + due + " is missing");
        int latest = prefixes.lastInvoked().get(length);
        require(latest < read.answered(), "Reads see no future", "a word that was requested after the answer");
    }

    private static void require(boolean holds, String rule, String seen) {
        if (!holds) {
            throw new Violation(rule, seen);
        }
    }
}
