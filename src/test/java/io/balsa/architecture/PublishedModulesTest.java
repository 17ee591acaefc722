package io.balsa.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import javax.xml.xpath.XPathExpressionException;
import javax.xml.xpath.XPathFactory;
import javax.xml.xpath.XPathNodes;
import org.junit.jupiter.api.Test;
import org.xml.sax.InputSource;

/** What the POMs say of a release. {@code src/test/release/try.sh} makes one, and builds projects with it. */
final class PublishedModulesTest {
    private static final String BOM = "src/bom/pom.xml";

    @Test
    void theBomHasEachPublishedArtifactAndNothingElse() throws Exception {
        List<String> artifacts = new ArrayList<>();
        for (String module : texts("pom.xml", "/project/modules/module")) {
            artifacts.addAll(texts(module + "/pom.xml", "/project[dependencies]/artifactId"));
        }

        assertThat(artifacts).contains("balsa-core");
        assertThat(texts(BOM, "//dependency/artifactId")).containsExactlyInAnyOrderElementsOf(artifacts);
        assertThat(texts(BOM, "/project/parent"))
                .as("a parent would add its versions to the BOM")
                .isEmpty();
    }

    @Test
    void onlyAProgramThatAsksForStateOnDiskGetsRocksDb() throws Exception {
        String passedOn = "/project/dependencies/dependency[contains(artifactId, 'rocksdb') and not(optional='true')]";
        List<String> modules = new ArrayList<>();
        for (String module : texts("pom.xml", "/project/modules/module")) {
            texts(module + "/pom.xml", passedOn).forEach(dependency -> modules.add(module));
        }

        assertThat(modules).containsExactly("src/rocksdb", "src/persistence", "src/persistence/scala3");
    }

    @Test
    void theStarterForClientsReplacesTheCore() throws Exception {
        String pom = "src/spring/client/pom.xml";

        assertThat(texts(pom, "/project/dependencies/dependency/artifactId"))
                .containsExactly("balsa-spring-boot-starter", "balsa-client");
        assertThat(texts(pom, "//exclusion/artifactId"))
                .isEqualTo(texts("src/spring/pom.xml", "//dependency[groupId='io.balsa']/artifactId"));
    }

    @Test
    void noModuleOfTestsIsPublished() throws Exception {
        List<String> modules = texts("pom.xml", "//profile/modules/module");

        assertThat(modules).contains("src/test");
        for (String module : modules) {
            assertThat(texts(module + "/pom.xml", "/project/properties/maven.deploy.skip"))
                    .as(module)
                    .containsExactly("true");
        }
    }

    @Test
    void theVariantForScala3HasTheLibrariesOfTheOther() throws Exception {
        String pekko = "/project/dependencies/dependency[groupId='org.apache.pekko']/artifactId";
        List<String> expected = new ArrayList<>(texts("src/core/pom.xml", pekko));
        expected.addAll(texts("src/pekko/pom.xml", pekko));
        expected.replaceAll(name -> name.replace("${scala.binary.version}", "3"));

        assertThat(texts("src/pekko/scala3/pom.xml", pekko)).isNotEmpty().isEqualTo(expected);
    }

    /** Otherwise a program with only this dependency would have mixed versions of Pekko, or lack an artifact. */
    @Test
    void persistenceReplacesAllOfPekko() throws Exception {
        String pekko = "/project/dependencies/dependency[groupId='org.apache.pekko' and not(optional)]/artifactId";

        assertThat(texts("src/persistence/pom.xml", pekko))
                .containsAll(texts("src/core/pom.xml", pekko))
                .containsAll(texts("src/pekko/pom.xml", pekko));
    }

    private static List<String> texts(String pom, String path) throws IOException, XPathExpressionException {
        String plain = Files.readString(Path.of(pom)).replaceFirst(" xmlns=\"[^\"]*\"", "");
        List<String> texts = new ArrayList<>();
        XPathFactory.newInstance()
                .newXPath()
                .evaluateExpression(path, new InputSource(new StringReader(plain)), XPathNodes.class)
                .forEach(node -> texts.add(node.getTextContent()));
        return texts;
    }
}
