package dev.vez.spring;

import dev.vez.client.Job;
import dev.vez.client.JobHandler;
import dev.vez.client.JobType;
import java.lang.annotation.Annotation;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Parameter;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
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
import org.springframework.core.MethodParameter;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.annotation.AnnotatedMethod;
import org.springframework.core.annotation.AnnotationUtils;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.core.annotation.MergedAnnotations.SearchStrategy;
import org.springframework.scheduling.annotation.Async;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;
import org.springframework.validation.annotation.ValidationAnnotationUtils;

/** A method annotated with {@link VezListener}, and the bean on which it is called. */
record Listener(String queue, Object bean, Method method, @Nullable PayloadValidator validator) {

  /**
   * Returns the listeners of all beans.
   *
   * @throws IllegalStateException if one is invalid
   */
  static List<Listener> findAll(ConfigurableListableBeanFactory beans) {
    List<Listener> all = new ArrayList<>();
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
                  all.add(of(beans, name, method, annotation));
                } catch (IllegalArgumentException | IllegalStateException e) {
                  throw new IllegalStateException(
                      "Invalid @VezListener %s: %s"
                          .formatted(ClassUtils.getQualifiedMethodName(method), e.getMessage()));
                }
              });
    }
    return all;
  }

  private static Listener of(
      ConfigurableListableBeanFactory beans, String name, Method method, VezListener annotation) {
    JobType type = payloadClass(method).getAnnotation(JobType.class);
    require(
        type != null || !annotation.value().isEmpty(),
        "name its queue, or give it a payload whose class has @JobType");
    String queue =
        type != null && annotation.value().isEmpty()
            ? type.queue()
            : resolve(beans, annotation.value());
    Object bean = beans.getBean(name);
    Method invocable = AopUtils.selectInvocableMethod(method, bean.getClass());
    ReflectionUtils.makeAccessible(invocable);
    return new Listener(queue, bean, invocable, validator(beans, method));
  }

  private static Class<?> payloadClass(Method method) {
    return Arrays.stream(method.getParameterTypes())
        .filter(type -> type != Job.class)
        .findAny()
        .orElse(Job.class);
  }

  private static @Nullable PayloadValidator validator(
      ConfigurableListableBeanFactory beans, Method method) {
    for (MethodParameter parameter : new AnnotatedMethod(method).getMethodParameters()) {
      for (Annotation annotation : parameter.getParameterAnnotations()) {
        Object[] groups = ValidationAnnotationUtils.determineValidationHints(annotation);
        if (groups != null) {
          require(
              ClassUtils.isPresent("jakarta.validation.Validator", beans.getBeanClassLoader()),
              PayloadValidator.MISSING);
          return new PayloadValidator(beans, groups);
        }
      }
    }
    return null;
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

  /** Returns the name of the job type; empty for an untyped listener. */
  String type() {
    JobType type = payloadClass(method).getAnnotation(JobType.class);
    return type == null ? "" : type.name();
  }

  JobHandler handler() {
    Class<?> payload = payloadClass(method);
    return payload.isAnnotationPresent(JobType.class)
        ? JobHandler.returning(payload, this::call)
        : JobHandler.returning(job -> call(job, argument(job, payload)));
  }

  private @Nullable Object call(Job job, Object payload) throws Exception {
    if (validator != null) {
      validator.check(payload);
    }
    Object[] arguments =
        Arrays.stream(method.getParameterTypes())
            .map(type -> type == Job.class ? job : payload)
            .toArray();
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
