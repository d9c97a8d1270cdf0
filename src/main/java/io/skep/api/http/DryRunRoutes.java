package io.skep.api.http;

import java.util.List;
import java.util.Optional;

/** Rejects {@code dryRun=true} on routes without a dry run, which would make the real change. */
final class DryRunRoutes {
  private static final List<String> PATHS_WITH_DRY_RUN =
      List.of(
          "/services/create",
          "/services/{id}/update",
          "/skep/v1/services/{id}/rollback",
          "/skep/v1/services/{id}/promote",
          "/skep/v1/stacks/{id}/promote",
          "/skep/v1/rebalance",
          "/skep/v1/services/{id}/data/start-empty",
          "/skep/v1/services/{id}/data/return",
          "/skep/v1/services/{id}/data/accept",
          "/skep/v1/services/{id}/data/restore",
          "/skep/v1/data/prune",
          "/skep/v1/upgrade/defaults",
          "/skep/v1/stacks/{id}/deploy",
          "/skep/v1/stacks/{id}/stop",
          "/skep/v1/stacks/{id}/start",
          "/skep/v1/stacks/{id}/restart",
          "/skep/v1/deployments/{id}/undo");

  private DryRunRoutes() {}

  /** Returns the error response; empty if the request may proceed. */
  static Optional<ApiResponse> refuseUnsupported(String method, RequestTarget target) {
    if (method.equals("GET")
        || method.equals("HEAD")
        || !Query.parse(target.rawQuery()).flag("dryRun")
        || (method.equals("POST") && hasDryRun(target))) {
      return Optional.empty();
    }
    return Optional.of(
        ApiResponse.error(
            400,
            "dryRun: %s %s has no dry run, and nothing was done (expected: POST %s)"
                .formatted(method, target.path(), String.join(", ", PATHS_WITH_DRY_RUN))));
  }

  private static boolean hasDryRun(RequestTarget target) {
    return PATHS_WITH_DRY_RUN.stream()
        .anyMatch(path -> RoutePattern.of(path).match(target.segments()).isPresent());
  }
}
