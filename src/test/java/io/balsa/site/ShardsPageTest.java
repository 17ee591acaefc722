package io.balsa.site;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

final class ShardsPageTest {
    /** A routing key is not a namespace: tenants of one shard would read and delete each other's keys. */
    @Test
    void eachExampleForOneShardHasItsTenantInTheNameOfItsKey() throws IOException {
        Pattern name = Pattern.compile("accounts/acme put '?(\\S+)");

        assertThat(name.matcher(SitePages.read("shards.md")).results().map(example -> example.group(1)))
                .isNotEmpty()
                .allMatch(key -> key.startsWith("{acme}"));
    }
}
