package io.balsa.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.balsa.protocol.reply.Alarm;
import io.balsa.tls.keys.CertificateEnd;
import io.balsa.tls.keys.CertificateEnd.Use;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The end of a certificate is announced in good time, but not before its automatic renewal is due. */
final class CredentialAlarmsTest {
    private static final Instant NOW = Instant.parse("2030-01-01T00:00:00Z");

    private static CertificateEnd certificate(Use use, Duration life, Duration left) {
        return new CertificateEnd(use, "CN=" + use.label(), NOW.plus(left).minus(life), NOW.plus(left));
    }

    @ParameterizedTest
    @CsvSource({
        "OWN, P365D, P31D, ''",
        "OWN, P365D, P30D, certificate-expiring",
        "OWN, P90D, P29D, ''",
        "OWN, PT1H, PT19M, ''",
        "OWN, PT1H, PT12M, certificate-expiring",
        "OWN, PT1H, -PT1S, certificate-expired",
        "CHAIN, P1000D, P30D, certificate-expiring",
        "AUTHORITY, P3650D, P91D, ''",
        "AUTHORITY, P3650D, P90D, certificate-expiring"
    })
    void theNoticeFollowsTheLifeOfTheCertificate(Use use, Duration life, Duration left, String alarm) {
        List<Alarm> raised = CredentialAlarms.of(List.of(certificate(use, life, left)), List.of(), NOW);

        assertThat(String.join(",", raised.stream().map(Alarm::name).toList())).isEqualTo(alarm);
    }

    @Test
    void anExpiredAuthorityIsAWarningAndHidesNoCertificateOfTheNode() {
        CertificateEnd authority = certificate(Use.AUTHORITY, Duration.ofDays(9), Duration.ofDays(-2));
        CertificateEnd chain = certificate(Use.CHAIN, Duration.ofDays(9), Duration.ofDays(-1));

        assertThat(CredentialAlarms.of(List.of(authority), List.of(), NOW))
                .extracting(Alarm::name, Alarm::critical)
                .containsExactly(tuple(Alarm.CERTIFICATE_EXPIRED, false));
        assertThat(CredentialAlarms.of(List.of(authority, chain), List.of(), NOW))
                .extracting(Alarm::critical, alarm -> alarm.problem().contains("CN=chain"))
                .containsExactly(tuple(true, true));
    }
}
