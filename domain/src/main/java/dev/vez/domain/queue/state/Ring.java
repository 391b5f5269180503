package dev.vez.domain.queue.state;

import org.jspecify.annotations.Nullable;

/**
 * A doubly linked list whose elements are also its links. Adding, removing and moving an element to
 * the end take O(1), without a look-up or an allocation.
 *
 * @param <T> type of the elements, each of which can be in one ring of this type at a time
 */
public final class Ring<T extends Ring.Link<T>> {

  private @Nullable T first;
  private @Nullable T last;
  private int size;

  public boolean isEmpty() {
    return first == null;
  }

  public int size() {
    return size;
  }

  public @Nullable T peekFirst() {
    return first;
  }

  public @Nullable T peekLast() {
    return last;
  }

  /** Returns the following element, or null at the end. */
  public @Nullable T after(T member) {
    return member.next;
  }

  void addLast(T member) {
    if (member.memberOf != null) {
      throw new IllegalStateException("The element is already in a ring");
    }
    member.memberOf = this;
    T before = last;
    member.previous = before;
    if (before == null) {
      first = member;
    } else {
      before.next = member;
    }
    last = member;
    size++;
  }

  void remove(T member) {
    if (member.memberOf != this) {
      throw new IllegalStateException("The element is not in this ring");
    }
    T before = member.previous;
    T behind = member.next;
    if (before == null) {
      first = behind;
    } else {
      before.next = behind;
    }
    if (behind == null) {
      last = before;
    } else {
      behind.previous = before;
    }
    member.previous = null;
    member.next = null;
    member.memberOf = null;
    size--;
  }

  void moveToEnd(T member) {
    if (member.memberOf != this || member.next != null) {
      remove(member);
      addLast(member);
    }
  }

  /**
   * Base class of the elements: their links in a ring.
   *
   * @param <T> type of the element itself
   */
  public abstract static class Link<T extends Link<T>> {
    @Nullable Ring<T> memberOf;
    @Nullable T previous;
    @Nullable T next;

    final boolean isInRing() {
      return memberOf != null;
    }
  }
}
