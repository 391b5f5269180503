package dev.vez.engine.catalogue;

import dev.vez.domain.record.ApiKeyRecord;
import java.util.List;

/** Creates {@link ApiKeyView}s for tests. */
public final class ApiKeyViews {

  private ApiKeyViews() {}

  /** Returns the view of a cluster that requires API keys and has the given keys. */
  public static ApiKeyView of(ApiKeyRecord... keys) {
    ApiKeyView view = new ApiKeyView();
    view.replace(List.of(keys), true);
    return view;
  }

  /** Changes whether the cluster requires API keys. */
  public static void require(ApiKeyView view, boolean isRequired) {
    view.replace(view.all(), isRequired);
  }
}
