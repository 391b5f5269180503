package dev.vez.domain.message;

/**
 * Marks a job that can be found by its ID: one with a handle, a unique key or a kept outcome. Other
 * jobs have no record by ID, and so do not pay for it.
 *
 * @param owner the tenant that its producer has requested; empty for none
 * @param type its job type; empty for none
 * @param isDeclared whether it is a schedule that only a declaration can change or end
 */
public record Tracking(String owner, String type, boolean isDeclared) {

  /** A job without a tenant and a type. */
  public static final Tracking ANONYMOUS = new Tracking("", "");

  /** Creates the tracking of anything but a declared schedule. */
  public Tracking(String owner, String type) {
    this(owner, type, /* isDeclared= */ false);
  }

  /** Returns a copy for a declared schedule. */
  public Tracking declared() {
    return new Tracking(owner, type, /* isDeclared= */ true);
  }

  /** Returns a copy for the run of a schedule. */
  public Tracking undeclared() {
    return new Tracking(owner, type);
  }
}
