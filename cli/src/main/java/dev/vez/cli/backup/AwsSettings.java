package dev.vez.cli.backup;

import dev.vez.cli.support.CommandFailure;
import java.util.Map;
import java.util.Optional;
import software.amazon.awssdk.profiles.Profile;
import software.amazon.awssdk.profiles.ProfileFile;
import software.amazon.awssdk.profiles.ProfileFileSystemSetting;

/** Environment variables and profile settings of the AWS CLI that the SDK for Java ignores. */
final class AwsSettings {

  private final Map<String, String> environment;
  private final Optional<Profile> profile;

  /**
   * Reads the profile in use.
   *
   * @throws CommandFailure if the AWS files are invalid, or lack the profile that AWS_PROFILE names
   */
  AwsSettings(Map<String, String> environment) {
    this.environment = environment;
    String name = ProfileFileSystemSetting.AWS_PROFILE.getStringValueOrThrow();
    try {
      profile = ProfileFile.defaultProfileFile().profile(name);
    } catch (IllegalArgumentException | IllegalStateException invalid) {
      throw new CommandFailure(
          "cannot read the AWS config or credentials file: " + invalid.getMessage(), invalid);
    }
    // The SDK would continue with other credentials, such as the instance role.
    if (profile.isEmpty() && !name.isEmpty() && !name.equals("default")) {
      throw new CommandFailure(
          "AWS_PROFILE names the profile \"%s\", which is not in the AWS config or credentials file"
              .formatted(name));
    }
  }

  /** Returns an environment variable; empty if it is unset or blank. */
  Optional<String> variable(String name) {
    return Optional.ofNullable(environment.get(name)).filter(value -> !value.isBlank());
  }

  /** Returns a setting of the profile; empty if it is unset or blank. */
  Optional<String> ofProfile(String name) {
    return profile.flatMap(found -> found.property(name)).filter(value -> !value.isBlank());
  }
}
