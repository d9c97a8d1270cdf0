package io.skep.protocol;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;

/** What one node sends to another. The names on the wire never change. */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "c")
@JsonSubTypes({
  @JsonSubTypes.Type(value = VolumeCargo.class, name = "volumes"),
  @JsonSubTypes.Type(value = ImageCargo.class, name = "image"),
})
public interface Cargo {
  /**
   * Names the place that the receiver writes to. Before it begins, a node ends every earlier
   * transfer to the same place.
   */
  String place();
}
