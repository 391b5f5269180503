package dev.vez.adapters.http.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.LocalConnector;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.server.Server;
import org.eclipse.jetty.util.Callback;
import org.junit.jupiter.api.Test;

final class RequestReaderTest {

  @Test
  void shouldKeepSeparateQuotasForApiKeysWithTheSameHashCode() throws Exception {
    assertThat("Aa").hasSameHashCodeAs("BB");
    RequestReader reader = new RequestReader(100, 1_000, 100);
    List<String> rejected = new CopyOnWriteArrayList<>();
    Server server = new Server();
    LocalConnector connector = new LocalConnector(server);
    server.addConnector(connector);
    server.setHandler(
        new Handler.Abstract() {
          @Override
          public boolean handle(Request request, Response response, Callback callback) {
            for (String apiKey : List.of("Aa", "Aa", "BB")) {
              RequestReader.identify(request, apiKey);
              try {
                reader.charge(request, 100);
              } catch (StatusRuntimeException exhausted) {
                rejected.add(apiKey);
              }
            }
            callback.succeeded();
            return true;
          }
        });
    server.start();
    try {
      assertThat(connector.getResponse("GET / HTTP/1.1\r\nHost: a\r\n\r\n"))
          .startsWith("HTTP/1.1 200");
      assertThat(rejected).containsExactly("Aa");
    } finally {
      server.stop();
    }
  }

  @Test
  void shouldTellASlowClientThatItsRequestTookTooLong() throws Exception {
    Server server = new Server();
    LocalConnector connector = new LocalConnector(server);
    server.addConnector(connector);
    server.setHandler(
        new Handler.Abstract() {
          @Override
          public boolean handle(Request request, Response response, Callback callback)
              throws IOException {
            request.addIdleTimeoutListener(_ -> false); // Only a pending read times out.
            request.getConnectionMetaData().getConnection().getEndPoint().setIdleTimeout(100);
            var _ = new RequestReader(100, 1_000, 1).read(request);
            callback.succeeded();
            return true;
          }
        });
    server.start();
    try {
      assertThat(connector.getResponse("POST / HTTP/1.1\r\nHost: a\r\nContent-Length: 9\r\n\r\n{"))
          .startsWith("HTTP/1.1 408");
    } finally {
      server.stop();
    }
  }
}
