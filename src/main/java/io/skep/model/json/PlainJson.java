package io.skep.model.json;

import com.fasterxml.jackson.databind.ObjectMapper;

/**
 * The shared mapper with Jackson's defaults, for trees and simple values. Persisted data does not
 * use it, so that no change here can alter an on-disk format.
 */
public final class PlainJson {
  /** Shared, so it must not be reconfigured. */
  public static final ObjectMapper MAPPER = new ObjectMapper();

  private PlainJson() {}
}
