package dev.vez.adapters.jraft;

import com.alipay.sofa.jraft.core.Scheduler;
import com.alipay.sofa.jraft.core.TimerManager;
import com.alipay.sofa.jraft.util.SPI;
import com.alipay.sofa.jraft.util.timer.DefaultRaftTimerFactory;
import com.alipay.sofa.jraft.util.timer.DefaultTimer;
import com.alipay.sofa.jraft.util.timer.Timeout;
import com.alipay.sofa.jraft.util.timer.Timer;
import com.alipay.sofa.jraft.util.timer.TimerTask;
import java.util.Set;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;

/**
 * The timers of all groups, which run their tasks on {@link JraftProcess#executor}. JRaft's shared
 * timers run them on a few threads, where a group that waits for a lock or an unreachable node
 * delays the heartbeats and elections of the others. Its unshared timers wake four threads per
 * group every millisecond. JRaft finds this class through its service loader.
 */
@SPI(priority = 1)
public final class SharedTimers extends DefaultRaftTimerFactory {

  private static final Timer TIMER =
      new DefaultTimer(1, "vez-jraft-timer-") {
        @Override
        public Timeout newTimeout(TimerTask task, long delay, TimeUnit unit) {
          return super.newTimeout(
              timeout -> {
                // JRaft's tasks log their own failures.
                var _ =
                    JraftProcess.executor()
                        .submit(
                            () -> {
                              task.run(timeout);
                              return timeout;
                            });
              },
              delay,
              unit);
        }

        @Override
        public Set<Timeout> stop() {
          return Set.of();
        }
      };

  private static final Scheduler SCHEDULER =
      new TimerManager(1, "vez-jraft-scheduler-") {
        @Override
        public ScheduledFuture<?> schedule(Runnable task, long delay, TimeUnit unit) {
          return super.schedule(() -> JraftProcess.executor().execute(task), delay, unit);
        }

        @Override
        public void shutdown() {}
      };

  /** Called by JRaft's service loader. */
  public SharedTimers() {}

  @Override
  public Timer createTimer(String name) {
    return TIMER;
  }

  @Override
  public Scheduler createScheduler(int threads, String name) {
    return SCHEDULER;
  }
}
