package io.balsa.typed.json;

import io.balsa.InternalApi;
import java.util.List;

/**
 * What a codec does with the values of a type.
 *
 * @param forms a line for each record, class and enum in it that says how it is written
 * @param flaws why values would not come back as they were, each with the field and the next step
 * @param checksEachValue whether some values may not come back although no flaw is known, as those of a subclass
 * @param hasDates whether it has a date, or another value that a replica could misread in foreign JSON
 */
@InternalApi
public record Verdict(List<String> forms, List<String> flaws, boolean checksEachValue, boolean hasDates) {
    /** The verdict on a program's own codec. */
    public static final Verdict UNKNOWN = new Verdict(List.of(), List.of(), false, false);
}
