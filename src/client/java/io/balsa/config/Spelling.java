package io.balsa.config;

import io.balsa.InternalApi;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.Locale;
import java.util.Optional;

/** Suggests a known word for a misspelled one. */
@InternalApi
public final class Spelling {
    private Spelling() {}

    /** Returns the known word that is most similar; empty when none is similar enough. */
    public static Optional<String> closest(String word, Collection<String> known) {
        int most = Math.min(word.length() / 2, Math.max(2, word.length() / 6));
        return known.stream()
                .filter(other -> distance(other, word) <= most)
                .min(Comparator.comparingInt(other -> distance(other, word)));
    }

    /** Returns whether two words differ at most in one letter, or only in the order of their letters. */
    public static boolean isSlip(String word, String known) {
        return Math.abs(word.length() - known.length()) <= 1
                && (distance(word, known) <= 1
                        || Arrays.equals(
                                word.chars().sorted().toArray(),
                                known.chars().sorted().toArray()));
    }

    /** Returns a key in lower case and without dashes and underscores, so that its spellings are equal. */
    public static String letters(String key) {
        return key.toLowerCase(Locale.ROOT).replace("-", "").replace("_", "");
    }

    /**
     * Returns the Levenshtein distance: how many letters must be changed, added or removed to turn one word into the
     * other.
     */
    private static int distance(String one, String other) {
        int[] previous = new int[other.length() + 1];
        for (int j = 0; j < previous.length; j++) {
            previous[j] = j;
        }
        for (int i = 1; i <= one.length(); i++) {
            int[] current = new int[other.length() + 1];
            current[0] = i;
            for (int j = 1; j <= other.length(); j++) {
                int changed = previous[j - 1] + (one.charAt(i - 1) == other.charAt(j - 1) ? 0 : 1);
                current[j] = Math.min(changed, Math.min(previous[j], current[j - 1]) + 1);
            }
            previous = current;
        }
        return previous[other.length()];
    }
}
