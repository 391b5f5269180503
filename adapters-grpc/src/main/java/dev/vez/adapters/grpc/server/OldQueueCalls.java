package dev.vez.adapters.grpc.server;

import dev.vez.adapters.grpc.codec.SettingsCodec;
import dev.vez.ports.api.SettingsAdmin;
import dev.vez.protos.vez.v1.GetQueueResponse;
import dev.vez.protos.vez.v1.OverrideRequest;
import dev.vez.protos.vez.v1.Settings;
import dev.vez.protos.vez.v1.SettingsView;
import dev.vez.protos.vez.v1.UpdateQueueRequest;

/** Translates GetQueue and UpdateQueue, until their callers use the calls for settings. */
final class OldQueueCalls {

  private OldQueueCalls() {}

  static GetQueueResponse details(SettingsAdmin.View queue) {
    SettingsView view = SettingsCodec.view(queue);
    return GetQueueResponse.newBuilder()
        .setOnEnqueueScript(view.getEffective().getOnEnqueue())
        .setOnFailureScript(view.getEffective().getOnFailure())
        .setVisibilityTimeoutMs(view.getEffective().getVisibilityTimeoutMs())
        .addAllScripts(view.getScriptsList())
        .build();
  }

  static OverrideRequest override(UpdateQueueRequest update) {
    OverrideRequest.Builder request = OverrideRequest.newBuilder();
    request.getTargetBuilder().setQueue(update.getQueue());
    Settings.Builder settings = request.getSettingsBuilder();
    if (update.hasOnEnqueueScript()) {
      settings.setOnEnqueue(update.getOnEnqueueScript());
    }
    if (update.hasOnFailureScript()) {
      settings.setOnFailure(update.getOnFailureScript());
    }
    if (update.getVisibilityTimeoutMs() != 0) {
      settings.setVisibilityTimeoutMs(update.getVisibilityTimeoutMs());
    }
    if (update.hasMaxAttempts()) {
      settings.setMaxAttempts(update.getMaxAttempts());
    }
    if (update.hasMaxPerConsumer()) {
      settings.setMaxPerConsumer(update.getMaxPerConsumer());
    }
    return request.build();
  }
}
