package dev.vez.systemtests.harness;

import dev.vez.systemtests.harness.FaultyNetwork.Cut;
import java.io.ByteArrayOutputStream;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/** The traffic from one node to another. Thread-safe. */
final class Flow {

  private final ReentrantLock lock = new ReentrantLock();
  private final Condition healed = lock.newCondition();
  private @Nullable Cut cut;
  private Duration delay = Duration.ZERO;
  private @Nullable ByteArrayOutputStream recording;

  void cut(Cut how) {
    lock.lock();
    try {
      cut = how;
    } finally {
      lock.unlock();
    }
  }

  void delay(Duration length) {
    lock.lock();
    try {
      delay = length;
    } finally {
      lock.unlock();
    }
  }

  /** Keeps all bytes that are forwarded from now on. */
  void startRecording() {
    lock.lock();
    try {
      recording = new ByteArrayOutputStream();
    } finally {
      lock.unlock();
    }
  }

  /** Returns what was forwarded since {@link #startRecording}. */
  byte[] recorded() {
    lock.lock();
    try {
      return recording == null ? new byte[0] : recording.toByteArray();
    } finally {
      lock.unlock();
    }
  }

  void record(byte[] chunk, int bytes) {
    lock.lock();
    try {
      if (recording != null) {
        recording.write(chunk, 0, bytes);
      }
    } finally {
      lock.unlock();
    }
  }

  void heal() {
    lock.lock();
    try {
      cut = null;
      delay = Duration.ZERO;
      healed.signalAll();
    } finally {
      lock.unlock();
    }
  }

  boolean isBroken() {
    lock.lock();
    try {
      return cut == Cut.BROKEN;
    } finally {
      lock.unlock();
    }
  }

  /** Blocks the caller, which forwards bytes, for as long as the link is blocked or delayed. */
  void pass() throws InterruptedException {
    Duration length;
    lock.lock();
    try {
      length = delay;
    } finally {
      lock.unlock();
    }
    if (length.isPositive()) {
      TimeUnit.NANOSECONDS.sleep(length.toNanos());
    }
    lock.lock();
    try {
      while (cut != null) {
        healed.await();
      }
    } finally {
      lock.unlock();
    }
  }
}
