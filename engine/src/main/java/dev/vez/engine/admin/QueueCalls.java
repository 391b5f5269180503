package dev.vez.engine.admin;

import dev.vez.engine.admission.AdminCalls;
import dev.vez.engine.catalogue.QueueDescriptor;
import dev.vez.engine.catalogue.QueueView;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Result;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Admits administrative calls that concern one existing queue. */
record QueueCalls(AdminCalls calls, QueueView queues) {

  /** Runs a call, unless the request has a problem or the queue does not exist. */
  <T> CompletionStage<Result<T>> admit(
      @Nullable Rejection problem,
      String name,
      Function<QueueDescriptor, CompletionStage<Result<T>>> call) {
    return calls.admit(
        problem,
        answer -> {
          QueueDescriptor queue = queues.find(name);
          if (queue == null) {
            answer.complete(Result.rejected(new Rejection.QueueNotFound(name)));
          } else {
            CompletionStage<Void> _ = call.apply(queue).thenAccept(answer::complete);
          }
        });
  }
}
