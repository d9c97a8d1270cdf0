package io.skep.api.resource;

import io.skep.api.http.ApiException;
import io.skep.api.http.ApiRequest;
import io.skep.model.spec.fault.SpecFault;
import io.skep.state.Versioned;
import java.math.BigInteger;
import java.util.regex.Pattern;

/**
 * Checks the {@code version} parameter of updates.
 *
 * <p>Swarm accepts only the version of the object's latest write. Skep accepts every version since
 * the last change of the desired state, because later status changes do not conflict with an
 * update.
 */
public final class Versions {
  private static final Pattern DIGITS = Pattern.compile("[0-9]{1,40}");
  private static final BigInteger UINT64_LIMIT = BigInteger.ONE.shiftLeft(Long.SIZE);

  private Versions() {}

  /** Parses the parameter; {@code kind} names the type of object in error messages. */
  public static long parse(ApiRequest request, String kind) {
    String text = request.query().text("version");
    if (!DIGITS.matcher(text).matches()) {
      throw invalidVersion(kind, text, "invalid syntax");
    }
    BigInteger number = new BigInteger(text);
    if (number.compareTo(UINT64_LIMIT) >= 0) {
      throw invalidVersion(kind, text, "value out of range");
    }
    return number.bitLength() < Long.SIZE ? number.longValue() : Long.MAX_VALUE;
  }

  private static ApiException invalidVersion(String kind, String text, String reason) {
    return new ApiException(
        400,
        "invalid %s version '%s': strconv.ParseUint: parsing \"%s\": %s"
            .formatted(kind, text, text, reason));
  }

  /** Throws unless the version is between the last desired state change and the last write. */
  public static void requireCurrent(Versioned<?> entry, long version) {
    if (version < entry.desiredIndex() || version > entry.index()) {
      throw outOfSequence();
    }
  }

  /** Docker Swarm's error; as for all errors of a manager, its message includes the gRPC code. */
  private static ApiException outOfSequence() {
    return ErrorResponses.of(
        SpecFault.ofManager(io.skep.model.Rejection.Code.UNKNOWN, "update out of sequence"));
  }
}
