package io.balsa.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.cli.ClientProcess.Result;
import io.balsa.protocol.Request;
import java.nio.charset.Charset;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * What {@code import} makes of the files of other systems. The sample of etcd is from version 3.4. That of Consul is
 * written by hand, and also has a null, as Consul's HTTP API writes for an empty value.
 */
final class ImportFormatsTest {
    private static final String ETCD = """
            {"header":{"cluster_id":18313758221820662318,"member_id":11474789679860133653,"revision":5,"raft_term":2},\
            "kvs":[{"key":"L2FwcC9iaW4=","create_revision":4,"mod_revision":4,"version":1,"value":"/wAKMg=="},\
            {"key":"L2FwcC9lbXB0eQ==","create_revision":3,"mod_revision":3,"version":1},\
            {"key":"L2FwcC9ub2Rl","create_revision":5,"mod_revision":5,"version":1,"value":"dXA=",\
            "lease":3392796885021878793}],"count":3}
            """;

    private static final String CONSUL = """
            [
            \t{"key": "web/", "flags": 0, "value": ""},
            \t{"key": "web/port", "flags": 42, "value": "ODA="},
            \t{"key": "web/ü", "flags": 0, "value": null}
            ]
            """;

    private final InMemoryCluster cluster = new InMemoryCluster();
    private final ClientProcess client = new ClientProcess(cluster);

    /** The gateway of etcd writes numbers as texts. */
    @ParameterizedTest
    @ValueSource(strings = {":$1", ":\"$1\""})
    void keysOfEtcd(String number) {
        client.with(ETCD.replaceAll(":(\\d+)", number)).run("import", "--leases", "1m");

        assertThat(entries())
                .containsExactly(
                        "{'key':'/app/bin','value':'/wAKMg==','encoding':'base64'},",
                        "{'key':'/app/empty','value':''},",
                        "{'key':'/app/node','value':'up','ttlMs':60000}");
    }

    @Test
    void aKeyWithALeaseStaysForEverOnlyOnRequest() {
        Result refused = client.with(ETCD).run("import");

        assertThat(refused.code()).isEqualTo(7);
        assertThat(refused.err()).contains("1 key, the first is \"/app/node\"", "--leases");
        assertThat(entries()).isEmpty();
        assertThat(client.run("import", "--leases", "skip").err()).contains("left out 1 with a lease");
        assertThat(entries()).hasSize(2);
        client.run("import", "--leases", "forever");
        assertThat(entries()).contains("{'key':'/app/node','value':'up'}");
    }

    @ParameterizedTest
    @CsvSource({"UTF-8, false", "UTF-8, true", "UTF-16LE, true", "UTF-16BE, true", "UTF-16LE, false"})
    void keysOfConsulAsPeopleSaveThem(Charset charset, boolean hasByteOrderMark) {
        String text = (hasByteOrderMark ? "\ufeff" : "") + CONSUL.replace("\n", "\r\n");

        Result imported = client.with(text.getBytes(charset)).run("import", "-");

        assertThat(imported.err()).contains("flags: those of 1 key are not imported");
        assertThat(entries())
                .containsExactly(
                        "{'key':'web/','value':''},",
                        "{'key':'web/port','value':'80'},",
                        "{'key':'web/\\u00FC','value':''}");
    }

    /** Consul 1.7.3 imports each of these records with the same value. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            {'key':'k','value':'aGVsbG8='}                                                      | hello
            {'KEY':'k','VaLue':'aGVsbG8='}                                                      | hello
            {'LockIndex':0,'Key':'k','Flags':0,'Value':'aGVsbG8=','CreateIndex':1,'Session':''} | hello
            {'key':'k','value':'aGVs\\r\\nbG8=\\n'}                                             | hello
            {'key':'k','value':'eA==','value':'aGVsbG8='}                                       | hello
            {'key':'k','meta':{'value':[1]},'lease':7,'value':'aGVsbG8='}                       | hello
            {'key':'k'}                                                                         | ``
            """)
    void whatConsulImportsGetsTheSameValue(String record, String value) {
        client.with("[" + record.replace('\'', '"') + "]").run("import");

        assertThat(entries()).containsExactly("{'key':'k','value':'" + value + "'}");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            [{'key':'k','value':'true','ttlMs':60000,'note':1}]     | is a field of Balsa
            [{'key':'/wA=','keyEncoding':'base64','value':'true'}] | is a field of Balsa
            [{'key':'k','val':'x'}]                                | but no "value"
            null                                                   | an object or a list must begin here
            """)
    void whatIsMoreLikelyAMistakeThanAListOfConsulIsRefused(String input, String cause) {
        assertRefused(input.replace('\'', '"'), cause);
    }

    @Test
    void aKeyOfAConsulSessionIsTreatedLikeOneWithALease() {
        client.with("[{\"Key\":\"leader\",\"Flags\":0,\"Value\":\"bWU=\",\"Session\":\"adf4238a\"}]");

        assertThat(client.run("import").err()).contains("the first is \"leader\"", "--leases");
        assertThat(entries()).isEmpty();
        client.run("import", "--leases", "forever");
        assertThat(entries()).containsExactly("{'key':'leader','value':'me'}");
    }

    @Test
    void aListTakenFromTheOutputOfEtcdHasItsKeysInBase64() {
        client.with(ETCD.substring(ETCD.indexOf('['), ETCD.indexOf(']') + 1)).run("import", "--leases", "skip");

        assertThat(entries()).hasSize(2).contains("{'key':'/app/empty','value':''}");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "00000000000000000400000000000000edda0ced02000000",
                "6d6574612e6a736f6e000000",
                "4242414b00000001",
                "1f8b0800",
                "504b03041400"
            })
    void aSnapshotOrAnArchiveIsRefusedWithTheNextStep(String start) {
        assertRefused(new String(HexFormat.of().parseHex(start), ISO_8859_1), "no snapshot, backup or compressed file");
    }

    @ParameterizedTest
    @ValueSource(strings = {"[]", "{\"header\":{\"revision\":1}}", "{\"kvs\":null,\"count\":0,\"more\":false}"})
    void anEmptyResultIsNoMistake(String input) {
        assertThat(client.with(input).run("import").text()).startsWith("created 0,");
    }

    /** The sample has three keys, so it continues only a page that has left three, or two and one that it repeats. */
    @ParameterizedTest
    @CsvSource({"4, false", "3, false", "2, true", "90, true"})
    void pagesMayFollowEachOther(int count, boolean warns) {
        String first = "{\"kvs\":[{\"key\":\"YQ==\",\"value\":\"MQ==\"}],\"more\":true,\"count\":" + count + "}\n";

        Result imported = client.with(first + ETCD).run("import", "--leases", "skip");

        assertThat(imported.text()).startsWith("created 3,");
        assertThat(imported.err().contains("seems to lack " + (count - 1) + " key"))
                .isEqualTo(warns);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            {'index':7,'entries':[],'next':null}                     | will stay for ever | true
            {'index':7,'entries':[],'knowsExpiries':true}            | will stay for ever | false
            [{'key':'k','flags':0,'value':'','namespace':'team'}]    | no namespaces      | true
            [{'key':'k','flags':0,'value':'','partition':'east'}]    | no namespaces      | true
            [{'key':'k','flags':0,'value':'','namespace':'default'}] | no namespaces      | false
            [{'key':'k','value':'test'}]                             | are plain text     | true
            [{'Key':'k','Flags':0,'Value':'test','ModifyIndex':3}]   | warning            | false
            [{'key':'k','flags':0,'value':'','ttlMs':5}]             | first is "ttlMs"   | true
            [{'key':'k','flags':0,'value':'','lease':5}]             | first is "lease"   | true
            """)
    void whatIsLostGetsAWarning(String input, String warning, boolean warns) {
        Result imported = client.with(input.replace('\'', '"')).run("import");

        assertThat(imported.code()).isZero();
        assertThat(imported.err().contains(warning)).isEqualTo(warns);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            ``                                                      | standard input is empty
            /app/name~value~                                        | line 1, column 1: Unexpected character
            {'key':'k','value':'v'}                                 | the field "key" is not known here
            {'balsaExport':2,'entries':[]}                          | another version
            {'kvs':[{'key':'YQ==','value':'MQ=='}],'more':true}     | only a part of the keys
            {'entries':[],'next':'YQ'}                              | only a part of the keys
            {'kvs':[{'key':'YQ=='}],'count':1}                      | --keys-only
            {'header':{},'count':7}                                 | --count-only
            {'kvs':[{'key':'YQ==','value':'a b'}]}                  | record 1: "value" is not in base64
            [{'key':'k','value':'hello world!'}]                    | if the values are plain text
            [{'key':'k','value':'yes'}]                             | if the values are plain text
            [{'key':'k','value':8080}]                              | if the values are plain text
            [{'key':'k','flags':0,'value':'aGVs bG8='}]             | record 1: "value" is not in base64
            [{'key':'k','value':{'b':1}}]                           | tojson
            {'entries':[~{'key':'a','value':''},~{'key':'b'}]}      | line 3, column 1, record 2: it has no "value"
            {'entries':[{'key':'a','value':''}~{'key':'b'}]}        | line 2, column 1: Unexpected character
            {'entries':[{'key':'a','value':''},~]}                  | line 2, column 1: Unexpected character
            []~{'entries':[,]}                                      | line 2, column 13: Unexpected character
            {'entries':[],'entries':[]}                             | the field "entries" is given twice
            {'entries':[{'key':'','value':''}]}                     | the key would have 0 bytes
            {'entries':[{'key':'a','value':'','ttl':5}]}            | the field "ttl" is not known
            {'entries':[{'key':'a','value':'','ttlMs':0}]}          | "ttlMs" must be
            {'entries':[{'key':'a','value':'','encoding':'hex'}]}   | "encoding" must be
            {'entries':[{'key':'a','value':'x','valueBytes':9}]}    | was cut
            {'entries':[{'key':'a','value':{'b':1}}]}               | tojson
            {'entries':[{'key':'a','value':'1','value':'2'}]}       | record 1: the field "value" is given twice
            {'entries':[{'key':'a','value':'\\ud800'}]}             | surrogate
            {'entries':[{'key':'a','value':'Grüße'}]}               | Invalid UTF-8
            """)
    void aMistakeIsNamedWithItsPlaceAndNothingIsWritten(String input, String message) {
        assertRefused(input.replace('\'', '"').replace('~', '\n'), message);
    }

    @Test
    void whatIsTooLargeIsFoundBeforeTheFirstWrite() {
        String document = "{\"entries\":[{\"key\":\"a\",\"value\":\"\"},\n{\"key\":\"KEY\",\"value\":\"VALUE\"}]}";
        int most = cluster.maxCommandBytes();

        assertRefused(document.replace("KEY", "k".repeat(4097)), "record 2: the key would have 4097 bytes");
        assertRefused(document.replace("VALUE", "v".repeat(most + Request.ROOM)), "record 2: the value of \"KEY\" has");
        assertRefused(document.replace("VALUE", "v".repeat(5 * most + 100_000)), "record 2: a text is longer");
    }

    private void assertRefused(String input, String message) {
        Result refused = client.with(input.getBytes(ISO_8859_1)).run("import");

        assertThat(refused.err()).contains(message, "nothing was imported");
        assertThat(refused.code()).isEqualTo(2);
        assertThat(cluster.entries()).isOne();
    }

    private List<String> entries() {
        return client.run("export")
                .text()
                .replace('"', '\'')
                .lines()
                .filter(line -> line.startsWith("{'key'"))
                .toList();
    }
}
