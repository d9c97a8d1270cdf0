package io.skep.protocol;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;

/** The content of a node-to-node transfer: an image or volumes. Wire names never change. */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "c")
@JsonSubTypes({
  @JsonSubTypes.Type(value = VolumeCargo.class, name = "volumes"),
  @JsonSubTypes.Type(value = ImageCargo.class, name = "image"),
})
public interface Cargo {
  /**
   * Returns a key for the destination on the receiver. Before a transfer begins, the receiver ends
   * every earlier transfer with the same key.
   */
  String destination();
}
