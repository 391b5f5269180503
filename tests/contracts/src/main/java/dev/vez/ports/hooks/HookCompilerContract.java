package dev.vez.ports.hooks;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.domain.command.NackVerdict;
import dev.vez.domain.id.MessageId;
import dev.vez.ports.hooks.HookCompiler.Compiled;
import dev.vez.ports.hooks.HookResult.Decided;
import dev.vez.ports.hooks.HookResult.Failed;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;

/** Requirements for every {@link HookCompiler}, tested with the scripts of {@link HookScripts}. */
public abstract class HookCompilerContract {

  private static final int THREADS = 4;
  private static final int CALLS_PER_THREAD = 500;

  /** Returns a compiler that accepts {@link HookScripts}. */
  protected abstract HookCompiler compiler();

  @Test
  void shouldDecideFromHeaders() {
    EnqueueHook hook = compile(HookScripts.FROM_HEADERS);

    HookResult<EnqueueHookOutput> result =
        hook.run(input(Map.of("tenant", "acme", "weight", "3", "bucket", "smtp")));

    assertThat(result).isEqualTo(new Decided<>(new EnqueueHookOutput("acme", 3, List.of("smtp"))));
  }

  @Test
  void shouldSeeQueueAndPayloadSize() {
    EnqueueHook hook = compile(HookScripts.FROM_QUEUE_AND_SIZE);

    HookResult<EnqueueHookOutput> result =
        hook.run(new EnqueueHook.Input("orders", Map.of(), 4_096));

    assertThat(result).isEqualTo(new Decided<>(new EnqueueHookOutput("orders/4096", 1, List.of())));
  }

  @Test
  void shouldUseDefaultsForWhatIsNotChosen() {
    EnqueueHook hook = compile(HookScripts.EMPTY_TABLE);

    assertThat(hook.run(input(Map.of()))).isEqualTo(new Decided<>(EnqueueHookOutput.DEFAULT));
  }

  @Test
  void shouldUseDefaultsForHeadersThatAreMissing() {
    EnqueueHook hook = compile(HookScripts.FROM_HEADERS);

    assertThat(hook.run(input(Map.of()))).isEqualTo(new Decided<>(EnqueueHookOutput.DEFAULT));
  }

  @Test
  void shouldFailInOneLineWithTheLineNumberAndWithoutMessageContent() {
    EnqueueHook hook = compile(HookScripts.FAILING);

    String reason = failure(hook.run(input(Map.of("tenant", "secret-tenant"))));

    assertThat(reason).contains("line 2").doesNotContain("secret-tenant").doesNotContain("\n");
  }

  @Test
  void shouldWorkAfterAFailure() {
    EnqueueHook hook = compile(HookScripts.MANY_SHARED_LIMITS);
    failure(hook.run(input(Map.of("count", "33"))));

    assertThat(hook.run(input(Map.of("count", "1"))))
        .isEqualTo(new Decided<>(new EnqueueHookOutput("default", 1, List.of("1"))));
  }

  @Test
  void shouldTakeANameOfTheLongestLengthInBytes() {
    EnqueueHook hook = compile(HookScripts.FROM_HEADERS);
    String longest = "\u00e9".repeat(EnqueueHookOutput.NAME_BYTES_MAX / 2);

    assertThat(hook.run(input(Map.of("tenant", longest, "bucket", longest))))
        .isEqualTo(new Decided<>(new EnqueueHookOutput(longest, 1, List.of(longest))));
  }

  @Test
  void shouldReplaceNamesThatAreTooLongInBytesByTheirDigests() {
    EnqueueHook hook = compile(HookScripts.FROM_HEADERS);
    String tooLong = "\u00e9".repeat(EnqueueHookOutput.NAME_BYTES_MAX / 2) + "x";
    String digest = NameDigest.of(tooLong.getBytes(StandardCharsets.UTF_8));

    assertThat(hook.run(input(Map.of("tenant", tooLong, "bucket", tooLong))))
        .isEqualTo(new Decided<>(new EnqueueHookOutput(digest, 1, List.of(digest))));
  }

  @Test
  void shouldLoadAScriptThatWasAccepted() {
    Map<String, String> headers = Map.of("tenant", "acme");

    assertThat(hook(compiler().loadOnEnqueue(HookScripts.FROM_HEADERS)).run(input(headers)))
        .isEqualTo(new Decided<>(new EnqueueHookOutput("acme", 1, List.of())));
    assertThat(
            hook(compiler().loadOnFailure(HookScripts.FAILURE_EMPTY_TABLE))
                .run(failed(headers, 1, "")))
        .isEqualTo(new Decided<>(new NackVerdict.Backoff()));
  }

  @Test
  void shouldTakeAsManySharedLimitsAsTheLimitAllows() {
    EnqueueHook hook = compile(HookScripts.MANY_SHARED_LIMITS);

    HookResult<EnqueueHookOutput> result = hook.run(input(Map.of("count", "32")));

    assertThat(result).isInstanceOf(Decided.class);
    assertThat(((Decided<EnqueueHookOutput>) result).verdict().sharedLimits())
        .hasSize(EnqueueHookOutput.SHARED_LIMITS_MAX)
        .startsWith("1", "2")
        .endsWith("32");
  }

  @Test
  void shouldFailForTooManySharedLimits() {
    EnqueueHook hook = compile(HookScripts.MANY_SHARED_LIMITS);

    assertThat(failure(hook.run(input(Map.of("count", "33")))))
        .contains("throttle_keys", "limit of 32");
  }

  @Test
  void shouldKeepNothingBetweenCalls() {
    EnqueueHook hook = compile(HookScripts.COUNTING);

    for (int call = 0; call < 3; call++) {
      assertThat(hook.run(input(Map.of())))
          .isEqualTo(new Decided<>(new EnqueueHookOutput("1,1,1", 1, List.of())));
    }
  }

  @Test
  void shouldServeSeveralThreadsAtOnce() throws Exception {
    EnqueueHook hook = compile(HookScripts.FROM_HEADERS);
    List<Callable<Boolean>> callers = new ArrayList<>();
    for (int thread = 0; thread < THREADS; thread++) {
      HookResult<EnqueueHookOutput> expected =
          new Decided<>(
              new EnqueueHookOutput("tenant-" + thread, thread + 1, List.of("b" + thread)));
      EnqueueHook.Input input =
          input(
              Map.of(
                  "tenant", "tenant-" + thread,
                  "weight", String.valueOf(thread + 1),
                  "bucket", "b" + thread));
      callers.add(
          () -> {
            boolean same = true;
            for (int call = 0; call < CALLS_PER_THREAD; call++) {
              same &= hook.run(input).equals(expected);
            }
            return same;
          });
    }

    try (ExecutorService threads = Executors.newFixedThreadPool(THREADS)) {
      for (Future<Boolean> caller : threads.invokeAll(callers)) {
        assertThat(caller.get()).isTrue();
      }
    }
  }

  @Test
  void shouldRefuseASyntaxErrorInOneLineWithItsLineNumber() {
    assertThat(refusal(compiler().compileOnEnqueue(HookScripts.SYNTAX_ERROR)))
        .contains("line 2")
        .doesNotContain("\n");
    assertThat(refusal(compiler().compileOnFailure(HookScripts.SYNTAX_ERROR)))
        .contains("line 2")
        .doesNotContain("\n");
  }

  @Test
  void shouldRefuseAScriptWithoutTheFunction() {
    assertThat(refusal(compiler().compileOnEnqueue(HookScripts.WITHOUT_FUNCTION)))
        .contains("on_enqueue");
    assertThat(refusal(compiler().compileOnFailure(HookScripts.FAILURE_WITHOUT_FUNCTION)))
        .contains("on_failure");
  }

  @Test
  void shouldDecideOnAFailure() {
    FailureHook hook = hook(compiler().compileOnFailure(HookScripts.BACK_OFF));

    assertThat(hook.run(failed(Map.of("extra", "7"), 2, "timed out")))
        .isEqualTo(new Decided<>(new NackVerdict.Retry(2_000 + 7 + 6 + 36)));
    assertThat(hook.run(failed(Map.of(), 3, "timed out")))
        .isEqualTo(new Decided<>(new NackVerdict.DeadLetter()));
    assertThat(hook.run(failed(Map.of(), 1, "fatal")))
        .isEqualTo(new Decided<>(new NackVerdict.DeadLetter()));
  }

  @Test
  void shouldBackOffWhereNothingElseIsChosen() {
    FailureHook hook = hook(compiler().compileOnFailure(HookScripts.FAILURE_EMPTY_TABLE));

    assertThat(hook.run(failed(Map.of(), 9, "")))
        .isEqualTo(new Decided<>(new NackVerdict.Backoff()));
  }

  private EnqueueHook compile(String source) {
    return hook(compiler().compileOnEnqueue(source));
  }

  private static <H> H hook(Compiled<H> compiled) {
    assertThat(compiled).isInstanceOf(Compiled.Hook.class);
    return ((Compiled.Hook<H>) compiled).hook();
  }

  private static String refusal(Compiled<?> compiled) {
    assertThat(compiled).isInstanceOf(Compiled.Refused.class);
    return ((Compiled.Refused<?>) compiled).reason();
  }

  private static String failure(HookResult<EnqueueHookOutput> result) {
    assertThat(result).isInstanceOf(Failed.class);
    return ((Failed<EnqueueHookOutput>) result).reason();
  }

  private static FailureHook.Input failed(Map<String, String> headers, int attempts, String error) {
    return new FailureHook.Input("orders", new MessageId(1, 2), headers, attempts, error);
  }

  private static EnqueueHook.Input input(Map<String, String> headers) {
    return new EnqueueHook.Input("orders", headers, 0);
  }
}
