package io.skep.api.resource;

import io.skep.api.http.ApiException;
import io.skep.api.http.ApiRequest;
import io.skep.api.http.ApprovalHeader;
import io.skep.entity.CommandResult;
import io.skep.model.Cause;
import io.skep.model.Meta;
import io.skep.model.Rejection;
import io.skep.model.spec.fault.SpecFault;
import java.util.Optional;

/** Maps refused commands and invalid specs to HTTP statuses and Docker's error messages. */
public final class ErrorResponses {
  private ErrorResponses() {}

  /** The metadata of the commands that a request leads to: principal, time and cause. */
  public static Meta commandMeta(ApiRequest request) {
    return new Meta(
        request.receivedAt(),
        request.principal(),
        Cause.command(request.id(), request.method() + " " + request.path()),
        ApprovalHeader.authorizingApproval(request.headers()));
  }

  /** Returns if the command was carried out; otherwise throws {@link ApiException}. */
  public static void requireDone(CommandResult commandResult) {
    switch (commandResult) {
      case CommandResult.Done done -> {}
      case CommandResult.Refused refused -> throw of(refused.why());
      case CommandResult.Unavailable unavailable ->
          throw new ApiException(503, unavailable.reason());
    }
  }

  /**
   * Like {@link #requireDone}, for removals. If several clients remove an object concurrently, its
   * entity reports success to all of them, treating the later commands as retries. This method lets
   * only the first succeed, and rejects the others with {@code notFound}.
   */
  public static void requireRemoved(CommandResult commandResult, Rejection notFound) {
    requireDone(commandResult);
    if (commandResult instanceof CommandResult.Done done && !done.changed()) {
      throw of(notFound);
    }
  }

  public static void throwIfRejected(Optional<? extends Rejection> rejection) {
    rejection.ifPresent(
        found -> {
          throw of(found);
        });
  }

  /** The error response that Swarm's managers, or the engine in front of them, would send. */
  public static ApiException of(Rejection rejection) {
    // False for errors that dockerd reports itself, before it asks a manager.
    boolean byManager = !(rejection instanceof SpecFault fault) || fault.byManager();
    boolean withoutGrpcPrefix = !byManager || rejection.code() == Rejection.Code.UNAVAILABLE;
    return new ApiException(
        status(rejection.code()), withoutGrpcPrefix ? rejection.message() : grpcMessage(rejection));
  }

  private static String grpcMessage(Rejection rejection) {
    return "rpc error: code = " + rejection.code().grpcName() + " desc = " + rejection.message();
  }

  private static int status(Rejection.Code code) {
    return switch (code) {
      case INVALID_ARGUMENT, FAILED_PRECONDITION, OUT_OF_RANGE -> 400;
      case UNAUTHENTICATED -> 401;
      case PERMISSION_DENIED -> 403;
      case NOT_FOUND -> 404;
      case ALREADY_EXISTS -> 409;
      case UNKNOWN -> 500;
      case UNIMPLEMENTED -> 501;
      case UNAVAILABLE -> 503;
    };
  }
}
