package dev.vez.domain.message;

import java.util.regex.Pattern;

/**
 * Groups errors that differ only in IDs and numbers. A redrive selects messages by their pattern,
 * so a change of these rules needs a new machine version.
 */
public final class ErrorPattern {

  /** Length after which the rest of an error is ignored, in characters of the pattern. */
  private static final int LENGTH_MAX = 200;

  /**
   * Tells an ID such as {@code req-123} from a job type such as {@code s3-sync-v2}: an ID has an
   * {@code @}, a separate number, or more than three digits.
   */
  private static final Pattern ID =
      Pattern.compile("@|(?<!\\p{Alnum})\\d+(?!\\p{Alnum})|(\\d\\D*+){4}");

  private ErrorPattern() {}

  /**
   * Replaces each word that contains a digit or an {@code @} with {@code *}, except names of
   * exceptions, and the job type in a prefix such as {@code [sync-v2]}. A word is ASCII, and may
   * contain hyphens, underscores and inner dots.
   */
  public static String of(String error) {
    int at = typePrefixLength(error);
    StringBuilder pattern = new StringBuilder().append(error, 0, at);
    while (at < error.length() && pattern.length() < LENGTH_MAX) {
      int end = at;
      boolean isId = false;
      for (; isInWord(error, end); end++) {
        char c = error.charAt(end);
        isId |= c == '@' || (c >= '0' && c <= '9');
      }
      if (isId && !error.startsWith("Error", end - 5) && !error.startsWith("Exception", end - 9)) {
        pattern.append('*');
      } else {
        end = end > at ? end : error.offsetByCodePoints(at, 1);
        pattern.append(error, at, end);
      }
      at = end;
    }
    return pattern.toString();
  }

  private static int typePrefixLength(String error) {
    int end = error.startsWith("[") ? error.indexOf(' ') : -1;
    return end > 0
            && end < LENGTH_MAX
            && error.charAt(end - 1) == ']'
            && !ID.matcher(error).region(0, end).find()
        ? end
        : 0;
  }

  private static boolean isInWord(String text, int at) {
    int index = at + 1 < text.length() && text.charAt(at) == '.' ? at + 1 : at;
    char c = index < text.length() ? text.charAt(index) : ' ';
    return c < 128 && (Character.isLetterOrDigit(c) || c == '-' || c == '_' || c == '@');
  }
}
