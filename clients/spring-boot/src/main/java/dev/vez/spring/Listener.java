package dev.vez.spring;

import dev.vez.client.ConsumeOptions;
import dev.vez.client.Job;
import dev.vez.client.JobHandler;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import io.micrometer.observation.transport.ReceiverContext;
import java.lang.annotation.Annotation;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Parameter;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;
import java.util.concurrent.Future;
import java.util.stream.BaseStream;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.autoproxy.AutoProxyUtils;
import org.springframework.aop.scope.ScopedProxyUtils;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.core.MethodIntrospector;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.annotation.AnnotationUtils;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.core.annotation.MergedAnnotations.SearchStrategy;
import org.springframework.scheduling.annotation.Async;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/** A method annotated with {@link VezListener}, and the bean on which it is called. */
record Listener(String queue, ConsumeOptions options, Object bean, Method method) {

  /**
   * Returns the listeners of all beans.
   *
   * @throws IllegalStateException if one is invalid, or if two have the same queue
   */
  static List<Listener> findAll(ConfigurableListableBeanFactory beans, ConsumeOptions defaults) {
    Map<String, Listener> byQueue = new HashMap<>();
    for (String name : beans.getBeanNamesForType(Object.class, true, false)) {
      Class<?> type =
          ScopedProxyUtils.isScopedTarget(name)
              ? null
              : AutoProxyUtils.determineTargetClass(beans, name);
      if (type == null || !AnnotationUtils.isCandidateClass(type, VezListener.class)) {
        continue;
      }
      MethodIntrospector.MetadataLookup<VezListener> lookup =
          method -> AnnotatedElementUtils.findMergedAnnotation(method, VezListener.class);
      MethodIntrospector.selectMethods(type, lookup)
          .forEach(
              (method, annotation) -> {
                try {
                  check(method);
                  Listener listener = of(beans, name, method, annotation, defaults);
                  Listener other = byQueue.put(listener.queue, listener);
                  require(
                      other == null,
                      "the queue already has a listener; one listener must handle all of its"
                          + " messages");
                } catch (IllegalArgumentException | IllegalStateException e) {
                  throw new IllegalStateException(
                      "Invalid @VezListener %s: %s"
                          .formatted(ClassUtils.getQualifiedMethodName(method), e.getMessage()));
                }
              });
    }
    return new ArrayList<>(byQueue.values());
  }

  private static Listener of(
      ConfigurableListableBeanFactory beans,
      String name,
      Method method,
      VezListener annotation,
      ConsumeOptions defaults) {
    String queue = resolve(beans, annotation.value());
    String concurrency = resolve(beans, annotation.concurrency());
    require(concurrency.matches("\\d{1,9}"), "concurrency must be a number, but is " + concurrency);
    Object bean = beans.getBean(name);
    Method invocable = AopUtils.selectInvocableMethod(method, bean.getClass());
    ReflectionUtils.makeAccessible(invocable);
    return new Listener(
        queue, defaults.withConcurrency(Integer.parseInt(concurrency)), bean, invocable);
  }

  private static String resolve(ConfigurableListableBeanFactory beans, String text) {
    String value = String.valueOf(beans.resolveEmbeddedValue(text));
    require(
        !value.isEmpty() && !value.contains("${"), "\"" + text + "\" does not resolve to a value");
    return value;
  }

  private static void check(Method method) {
    List<Type> payloads =
        Arrays.stream(method.getGenericParameterTypes()).filter(type -> type != Job.class).toList();
    require(payloads.size() <= 1, "the method can take at most one parameter besides the Job");
    for (Parameter parameter : method.getParameters()) {
      for (Annotation annotation : parameter.getAnnotations()) {
        require(
            !annotation.annotationType().getSimpleName().startsWith("Header"),
            "@Header is not supported. Add a Job parameter and call headers()");
      }
    }
    for (Type payload : payloads) {
      require(
          payload instanceof Class<?>
              || payload.getTypeName().equals("java.util.Map<java.lang.String, java.lang.Object>"),
          "the payload type cannot be generic. Use a record that wraps the "
              + payload.getTypeName());
    }
    Class<?> result = method.getReturnType();
    boolean isAsync =
        MergedAnnotations.from(method, SearchStrategy.TYPE_HIERARCHY).isPresent(Async.class)
            || AnnotatedElementUtils.hasAnnotation(method.getDeclaringClass(), Async.class);
    require(
        Future.class.isAssignableFrom(result)
            || CompletionStage.class.isAssignableFrom(result)
            || !(isAsync || isLazy(result)),
        "the method must finish its work before it returns, or return a Future. Otherwise,"
            + " the message would be acked too early");
  }

  private static boolean isLazy(Class<?> type) {
    return type.getName().startsWith("reactor.")
        || type.getName().startsWith("io.reactivex.")
        || type.getName().startsWith("org.reactivestreams.")
        || type.getName().startsWith("java.util.function.")
        || type == Callable.class
        || type == Runnable.class
        || Flow.Publisher.class.isAssignableFrom(type)
        || BaseStream.class.isAssignableFrom(type);
  }

  private static void require(boolean condition, String problem) {
    if (!condition) {
      throw new IllegalStateException(problem);
    }
  }

  /** Returns the handler, which records each attempt as the observation {@code vez.job}. */
  JobHandler handler(ObservationRegistry observations) {
    JobHandler handler = JobHandler.returning(this::call);
    return job ->
        Observation.createNotStarted("vez.job", () -> contextOf(job), observations)
            .contextualName("process " + queue)
            .lowCardinalityKeyValue("queue", queue)
            .highCardinalityKeyValue("tenant", job.tenant())
            .highCardinalityKeyValue("message.id", job.id())
            .observeChecked(() -> handler.handle(job));
  }

  private static ReceiverContext<Job> contextOf(Job job) {
    ReceiverContext<Job> context = new ReceiverContext<>((each, name) -> each.headers().get(name));
    context.setCarrier(job);
    return context;
  }

  private @Nullable Object call(Job job) throws Exception {
    Object[] arguments =
        Arrays.stream(method.getParameterTypes()).map(type -> argument(job, type)).toArray();
    try {
      return method.invoke(bean, arguments);
    } catch (InvocationTargetException e) {
      ReflectionUtils.rethrowException(e.getTargetException());
      throw e;
    }
  }

  private static Object argument(Job job, Class<?> type) {
    if (type == Job.class) {
      return job;
    } else if (type == byte[].class) {
      return job.payload();
    }
    return type == String.class ? job.text() : job.json(type);
  }
}
