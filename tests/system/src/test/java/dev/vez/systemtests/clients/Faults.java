package dev.vez.systemtests.clients;

import com.google.protobuf.Any;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Message;
import com.google.rpc.ErrorInfo;
import com.google.rpc.RetryInfo;
import dev.vez.protos.vez.v1.SubscribeResponse;
import io.grpc.Metadata;
import io.grpc.Status;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** The faults of a {@link FuzzedBroker}. */
final class Faults {

  /** Fails every settlement, so that clients repeat it. */
  static final Fault SETTLEMENTS_FAIL =
      Fault.ofResponse(
          "all settlements fail",
          (exchange, response) -> {
            SubscribeResponse.Builder changed = ((SubscribeResponse) response).toBuilder();
            changed.getSettledBuilderList().forEach(Mutation::failAll);
            exchange.send(changed.build());
          });

  /** Delivers more jobs named {@code flood} than any consumer of the test has credit for. */
  static final Fault FLOOD =
      Fault.ofResponse(
          "deliveries beyond the credit",
          (exchange, _) -> {
            SubscribeResponse.Builder flood = SubscribeResponse.newBuilder();
            for (int i = 0; i < 300; i++) {
              flood.addDeliveries(FuzzedBroker.delivery("flood", Map.of("takes_ms", "1000")));
            }
            exchange.send(flood.build());
          });

  /** Stops each job twice as it is delivered, and leases that never existed. */
  static final Fault STOPS =
      Fault.ofResponse(
          "stops known and unknown leases",
          (exchange, response) -> {
            SubscribeResponse valid = (SubscribeResponse) response;
            SubscribeResponse.Builder changed =
                valid.toBuilder()
                    .addStopped(ByteString.EMPTY)
                    .addStopped(ByteString.copyFromUtf8("unknown"));
            valid
                .getDeliveriesList()
                .forEach(
                    each -> changed.addStopped(each.getLeaseId()).addStopped(each.getLeaseId()));
            exchange.send(changed.build());
          });

  /** Clients notice this only after 5 seconds. */
  static final Fault NO_HEADERS = Fault.ofOpening("no headers", Exchange::mute);

  /** Not valid as any protobuf message. */
  private static final ByteString GARBAGE = ByteString.fromHex("0aff");

  private static final Metadata.Key<byte[]> DETAILS =
      Metadata.Key.of("grpc-status-details-bin", Metadata.BINARY_BYTE_MARSHALLER);

  private Faults() {}

  /** Returns a fault for each mutation of a response. */
  static List<Fault> ofFields(Descriptor response) {
    return Mutation.allOf(response).stream()
        .map(
            each ->
                Fault.ofResponse(
                    each.name(), (exchange, valid) -> exchange.send(each.apply(valid))))
        .toList();
  }

  /** Returns faults that each apply up to four mutations, chosen anew for each response. */
  static List<Fault> ofRandomFields(Descriptor response, int count, Random random) {
    List<Mutation> all = Mutation.allOf(response);
    List<Fault> faults = new ArrayList<>();
    while (!all.isEmpty() && faults.size() < count) {
      List<Mutation> chosen = random.ints(4, 0, all.size()).mapToObj(all::get).toList();
      Random own = new Random(random.nextLong());
      faults.add(
          Fault.ofResponse(
              chosen.stream().map(Mutation::name).toList().toString(),
              (exchange, valid) -> {
                Message changed = valid;
                for (Mutation each : chosen) {
                  changed = own.nextBoolean() ? each.apply(changed) : changed;
                }
                exchange.send(changed);
              }));
    }
    return faults;
  }

  /** Returns the faults that take the place of a response. */
  static List<Fault> ofResponses() {
    List<Fault> all = new ArrayList<>();
    all.add(Fault.ofResponse("garbage", (exchange, _) -> exchange.send(GARBAGE.toByteArray())));
    all.add(Fault.ofResponse("silence", Faults::fallSilent));
    for (Status status : List.of(Status.OK, Status.CANCELLED, Status.UNKNOWN, Status.INTERNAL)) {
      all.add(
          ending(
              "ends with " + status.getCode(), exchange -> exchange.close(status, new Metadata())));
    }
    Message reason =
        ErrorInfo.newBuilder().setReason("NOT_LEADER").putMetadata("retryable", "true").build();
    all.add(ofDetails("no reason", details(Any.pack(ErrorInfo.getDefaultInstance()))));
    for (Mutation each : Mutation.allOf(RetryInfo.getDescriptor())) {
      Message delay = each.apply(RetryInfo.getDefaultInstance());
      all.add(ofDetails(each.name(), details(Any.pack(reason), Any.pack(delay))));
    }
    all.add(ofDetails("garbage details", GARBAGE));
    all.add(
        ofDetails(
            "garbage ErrorInfo", details(Any.pack(reason).toBuilder().setValue(GARBAGE).build())));
    return all;
  }

  /** Returns the faults that only streams can have. */
  static List<Fault> ofStreams() {
    List<Fault> all = new ArrayList<>();
    all.add(
        Fault.ofOpening(
            "ends with OK at once", exchange -> exchange.close(Status.OK, new Metadata())));
    all.add(
        Fault.ofOpening(
            "ends with OK after the headers",
            exchange -> {
              exchange.open();
              exchange.close(Status.OK, new Metadata());
            }));
    all.add(Fault.ofOpening("no size limit", exchange -> exchange.open(null)));
    Stream.of("0", "1", "-1", "many", "9".repeat(30))
        .forEach(
            limit ->
                all.add(Fault.ofOpening("size limit " + limit, exchange -> exchange.open(limit))));
    all.add(
        Fault.ofResponse(
            "ends after each response",
            (exchange, valid) -> {
              exchange.send(valid);
              exchange.close(Status.UNAVAILABLE, new Metadata());
            }));
    return all;
  }

  /** Waits until an answer is due, because a subscription without deliveries is merely idle. */
  private static void fallSilent(Exchange exchange, Message valid) {
    if (valid instanceof SubscribeResponse response && response.getSettledCount() == 0) {
      exchange.send(valid);
    } else {
      exchange.mute();
    }
  }

  private static Fault ending(String name, Consumer<Exchange> end) {
    return Fault.ofResponse(name, (exchange, _) -> end.accept(exchange));
  }

  private static ByteString details(Any... details) {
    return com.google.rpc.Status.newBuilder()
        .setCode(Status.Code.UNAVAILABLE.value())
        .addAllDetails(List.of(details))
        .build()
        .toByteString();
  }

  /** Ends the call with these details, and with a leader that is no address. */
  private static Fault ofDetails(String name, ByteString details) {
    return ending(
        "error details: " + name,
        exchange -> {
          Metadata trailers = new Metadata();
          trailers.put(DETAILS, details.toByteArray());
          trailers.put(
              Metadata.Key.of("x-fila-leader-addr", Metadata.ASCII_STRING_MARSHALLER), ":-1");
          exchange.close(Status.UNAVAILABLE, trailers);
        });
  }
}
