package dev.vez.adapters.grpc.codec;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Descriptors.FieldDescriptor;
import dev.vez.domain.config.Setting;
import dev.vez.domain.config.SettingType;
import dev.vez.domain.config.Settings;
import dev.vez.domain.config.SettingsChange;
import dev.vez.domain.config.Target;
import dev.vez.domain.config.TextMap;
import dev.vez.ports.api.ScriptStatus;
import dev.vez.ports.api.SettingsAdmin;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Result;
import dev.vez.protos.vez.v1.DeclareMode;
import dev.vez.protos.vez.v1.DeclareRequest;
import dev.vez.protos.vez.v1.OverrideRequest;
import dev.vez.protos.vez.v1.QueueScript;
import dev.vez.protos.vez.v1.ScriptState;
import dev.vez.protos.vez.v1.SettingsView;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class SettingsCodecTest {

  @Test
  void shouldHaveOneFieldInTheProtocolForEachRowOfTheTable() {
    Stream<String> paths =
        dev.vez.protos.vez.v1.Settings.getDescriptor().getFields().stream()
            .flatMap(
                field ->
                    field.getJavaType() == FieldDescriptor.JavaType.MESSAGE && !field.isMapField()
                        ? field.getMessageType().getFields().stream()
                            .map(inner -> field.getName() + "." + inner.getName())
                        : Stream.of(field.getName()));

    assertThat(paths)
        .containsExactlyInAnyOrderElementsOf(Setting.all().stream().map(Setting::path).toList());
  }

  /** Zero, false and an empty script are values, so each field must show whether it is set. */
  @ParameterizedTest
  @EnumSource
  void shouldConvertTheLeastAndTheGreatestValueInBothDirections(Setting setting) {
    SettingType type = setting.type();
    List<?> values =
        switch (type.kind()) {
          case DURATION, INTEGER -> List.of(type.min(), type.max());
          case DECIMAL -> List.of(0L, 1L, 16_667L, type.max() - 1, type.max());
          case BOOLEAN -> List.of(false, true);
          case CHOICE -> type.choices();
          case DURATIONS ->
              List.of(List.of(type.min()), List.of(type.max(), type.min(), type.max()));
          case LIST -> List.of(List.of("a", "b"));
          case QUEUE -> List.of("jobs-dlq");
          case MAP -> List.of(new TextMap(Map.of("owner", "billing", "a.b", "")));
          case SCRIPT -> List.of("", "return 1");
        };
    for (Object value : values) {
      Settings settings = Settings.of(setting, value);

      SettingsView view = SettingsCodec.view(view(settings, List.of()));

      assertThat(SettingsCodec.settings(view.getDeclared())).isEqualTo(settings);
    }
  }

  @ParameterizedTest
  @ValueSource(doubles = {Double.NaN, Double.POSITIVE_INFINITY, -1, -1e-9, 1e-7, 1e9 + 1})
  void shouldKeepInvalidRatesInvalid(double rate) {
    Settings settings =
        SettingsCodec.settings(dev.vez.protos.vez.v1.Settings.newBuilder().setRate(rate).build());

    assertThat(Setting.RATE.type().problem(settings.value(Setting.RATE)))
        .isEqualTo("Expected 0, or a number from 0.000001 to 1000000000");
  }

  @Test
  void shouldOnlyCreateAQueueIfTheDeclarationHasNoSettings() {
    DeclareRequest.Builder request = DeclareRequest.newBuilder();
    request.getTargetBuilder().setQueue("jobs");
    assertThat(SettingsCodec.change(request.build()).map(SettingsChange::mode))
        .isEqualTo(Result.accepted(SettingsChange.Mode.ENSURE));

    request.setSettings(dev.vez.protos.vez.v1.Settings.getDefaultInstance());
    assertThat(SettingsCodec.change(request.build()).map(SettingsChange::mode))
        .isEqualTo(Result.accepted(SettingsChange.Mode.DECLARE));
  }

  @Test
  void shouldAcceptNamesToClearOnlyInAMerge() {
    DeclareRequest.Builder request =
        DeclareRequest.newBuilder().addClear("ttl_ms").addClear("tags.a.b");
    request.getTargetBuilder().setQueue("jobs");
    assertThat(SettingsCodec.change(request.build())).isInstanceOf(Result.Rejected.class);

    assertThat(
            SettingsCodec.change(request.setMode(DeclareMode.DECLARE_MODE_MERGE).build())
                .map(change -> List.of(change.clear(), change.clearEntries())))
        .isEqualTo(Result.accepted(List.of(List.of(Setting.TTL), List.of("tags.a.b"))));
    assertThat(SettingsCodec.change(request.addClear("ttl_ms.a").build()))
        .isInstanceOf(Result.Rejected.class);
    assertThat(SettingsCodec.change(request.clearClear().setModeValue(9).build()))
        .isInstanceOf(Result.Rejected.class);
  }

  @Test
  void shouldRejectWhatItWouldOtherwiseIgnore() {
    OverrideRequest.Builder request = OverrideRequest.newBuilder();
    assertThat(problemOf(request)).startsWith("target: Specify either");
    request.getTargetBuilder().setQueue("jobs").setLimit("llm");
    assertThat(problemOf(request)).startsWith("target: Specify either");
    request.getTargetBuilder().clearLimit().setTenant("");
    assertThat(problemOf(request)).startsWith("target.tenant: ");
    request.getTargetBuilder().clearTenant();
    assertThat(problemOf(request.addClear("max_atempts")))
        .endsWith("did you mean \"max_attempts\"?");
  }

  @Test
  void shouldShowTheStateOfScripts() {
    List<ScriptStatus> scripts =
        Stream.of(ScriptStatus.State.values())
            .map(state -> new ScriptStatus("on_enqueue", state, "line 1: no"))
            .toList();

    assertThat(SettingsCodec.view(view(Settings.NONE, scripts)).getScriptsList())
        .allMatch(script -> script.getFunction().equals("on_enqueue"))
        .allMatch(script -> script.getReason().equals("line 1: no"))
        .extracting(QueueScript::getState)
        .containsExactly(
            ScriptState.SCRIPT_STATE_ACTIVE,
            ScriptState.SCRIPT_STATE_BROKEN,
            ScriptState.SCRIPT_STATE_OFF);
  }

  private static SettingsAdmin.View view(Settings declared, List<ScriptStatus> scripts) {
    return new SettingsAdmin.View(
        Target.ofQueue("jobs"), declared, Settings.NONE, declared, scripts);
  }

  private static String problemOf(OverrideRequest.Builder request) {
    return SettingsCodec.change(request.build())
            instanceof
            Result.Rejected<SettingsChange>(Rejection.InvalidArgument(var field, var problem))
        ? field + ": " + problem
        : "accepted";
  }
}
