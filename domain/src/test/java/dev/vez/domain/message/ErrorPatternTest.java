package dev.vez.domain.message;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ErrorPatternTest {

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          order 4711 not found.|order * not found.
          no user 01a20b7e-8250-7000-85c8-923e69af1108|no user *
          No such customer: "cus_NffrFeUfNV2Hib"|No such customer: "*"
          connect ECONNREFUSED 10.0.0.7:5432|connect ECONNREFUSED *:*
          GET /users/17/orders took 1.5s|GET /users/*/orders took *
          bounce from ann.lee@example.com|bounce from *
          com.acme.S3Exception: Http2Error 7|com.acme.S3Exception: Http2Error *
          订单123不存在|订单*不存在
          [sync-v2] order 4711 [a1]|[sync-v2] order * [*]
          [s3-send-2fa] failed|[s3-send-2fa] failed
          [req-123] failed|[*] failed
          [a1f07c9e] failed|[*] failed
          [ann@example.com] failed|[*] failed
          [Errno 111] refused|[Errno *] refused
          the disk is full...|the disk is full...
          """)
  void shouldReplaceOnlyIdsAndNumbers(String error, String pattern) {
    assertThat(ErrorPattern.of(error)).isEqualTo(pattern);
  }

  @Test
  void shouldCutALongErrorBetweenCodePoints() {
    assertThat(ErrorPattern.of("!" + "😀".repeat(500))).isEqualTo("!" + "😀".repeat(100));
  }
}
