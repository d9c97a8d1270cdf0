package io.skep.api.gate;

import io.skep.api.http.ApiException;
import io.skep.api.http.ApiResponse;
import io.skep.audit.history.AmbiguousNameException;
import io.skep.audit.history.DisplayNames;
import io.skep.audit.history.NamedObject;
import io.skep.audit.history.ObjectNames;
import io.skep.audit.history.StoredEvents;
import io.skep.model.EntityKind;
import io.skep.state.SwarmView;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Resolves the name or id in a history request to an object, which may have been removed. May read
 * from disk.
 *
 * @see ObjectNames
 */
public final class HistoryLookup {
  /** Header with the comma-separated ids of previous objects of the same name, newest first. */
  public static final String EARLIER = "X-Skep-Earlier";

  private final SwarmView view;
  private final ObjectNames names;

  public HistoryLookup(StoredEvents log, SwarmView view) {
    this(log, view, persistenceId -> true);
  }

  /** Creates a lookup that finds only objects whose persistence id passes {@code visible}. */
  public HistoryLookup(StoredEvents log, SwarmView view, Predicate<String> visible) {
    this.view = view;
    this.names = new ObjectNames(log, view, visible);
  }

  /** Returns the object; throws {@link ApiException} 404 if none matches, 400 if several do. */
  public NamedObject object(EntityKind kind, String asked) {
    return find(List.of(kind), asked)
        .orElseThrow(() -> LostHistory.notFound(view, kind + " " + asked + " not found"));
  }

  /** Finds an object of any of these kinds; throws {@link ApiException} 400 if several match. */
  public Optional<NamedObject> find(List<EntityKind> kinds, String asked) {
    try {
      return names.find(kinds, asked);
    } catch (AmbiguousNameException several) {
      throw new ApiException(400, String.valueOf(several.getMessage()));
    }
  }

  /**
   * Adds the {@link #EARLIER} header to a response, if the client gave a name that other objects
   * had before.
   *
   * @param visible whether the client may know of such an object
   */
  public ApiResponse noting(
      ApiResponse answer, NamedObject shown, String asked, Predicate<NamedObject> visible) {
    String ids =
        (asked.equals(shown.name()) ? names.earlier(shown) : List.<NamedObject>of())
            .stream()
                .filter(visible)
                .map(each -> DisplayNames.brief(each.id()))
                .collect(Collectors.joining(","));
    return ids.isEmpty() ? answer : answer.with(EARLIER, ids);
  }
}
