package io.balsa.show;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class TableTest {
    @Test
    void alignsWordsLeftAndNumbersRight() {
        TextTable table = new TextTable("NODE", "LAST", "CONTACT")
                .row("node-1", 7, "12 ms")
                .row("n2", 1234567, null);

        assertThat(table.aligned()).isEqualTo("""
                        NODE       LAST  CONTACT
                        node-1        7    12 ms
                        n2      1234567        -
                        """);
    }

    @Test
    void putsTabsBetweenCellsForScripts() {
        assertThat(new TextTable("KEY", "VALUE").row("a", "1").row("b", null).tabbed())
                .isEqualTo("a\t1\nb\t-\n");
    }

    @Test
    void keepsARowOnOneLine() {
        assertThat(new TextTable("KEY", "VALUE").row("a\tb", "1\n2\u001b[0m").tabbed())
                .isEqualTo("a\\tb\t1\\n2\\x1b[0m\n");
    }

    @Test
    void aLongTableIsPrintedInParts() {
        TextTable table = new TextTable("N", "WORD").row(1000, "some");
        String first = table.aligned();
        table.clear();

        assertThat(first + table.row(7, "thing").alignedRows()).isEqualTo("""
                   N  WORD
                1000  some
                   7  thing
                """);
    }

    @Test
    void showsHeadingsEvenWithoutRows() {
        assertThat(new TextTable("KEY", "VALUE").aligned()).isEqualTo("KEY  VALUE\n");
    }
}
