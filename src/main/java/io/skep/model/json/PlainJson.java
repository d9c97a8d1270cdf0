package io.skep.model.json;

import com.fasterxml.jackson.databind.ObjectMapper;

/**
 * The shared mapper with Jackson's defaults, for trees and simple values. A stored form does not
 * use it, so that no change here can alter what is on a disk.
 */
public final class PlainJson {
  /** Must not be configured. */
  public static final ObjectMapper MAPPER = new ObjectMapper();

  private PlainJson() {}
}
