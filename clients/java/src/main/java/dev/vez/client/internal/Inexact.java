package dev.vez.client.internal;

/** A part of a payload would not arrive exactly. Names the field, but never contains its value. */
public final class Inexact extends RuntimeException {

  private static final long serialVersionUID = 1;

  private final String path;
  private final String problem;

  Inexact(String problem) {
    this("", problem);
  }

  private Inexact(String path, String problem) {
    super((path.isEmpty() ? "it" : "field " + path) + " " + problem, null, false, false);
    this.path = path;
    this.problem = problem;
  }

  /** Returns the same problem, as seen from the object or list that has this field or index. */
  Inexact within(Object part) {
    return new Inexact(path.isEmpty() ? part.toString() : part + "." + path, problem);
  }
}
