package io.skep.agent.engine;

import io.skep.model.image.FoundImage;
import io.skep.model.image.PinnedImage;
import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Takes images out of an engine and puts them in, layer by layer. All methods block, and throw
 * {@link EngineException} if the engine refuses or does not answer.
 */
public interface ImageExchange {
  /**
   * A layer as a node stores it, perhaps compressed.
   *
   * @param digest that of the stored bytes
   * @param type its media type
   */
  record Layer(String digest, String type, long size) {}

  /** Takes layers, in any order. */
  interface Sink {
    /** Returns where all bytes of this layer go; the next call ends it. */
    OutputStream layer(Layer layer) throws IOException;
  }

  /** An image that can be read. */
  interface Source {
    /** Returns its configuration, whose digest is its ID. */
    byte[] config();

    /** Returns its layers, the lowest first. */
    List<Layer> layers();

    /** Writes each of these layers once. */
    void write(Set<Layer> wanted, Sink sink) throws IOException;
  }

  /** An image that is being loaded. Closing it before its end leaves no image. */
  interface Load extends Sink, Closeable {
    /** Returns the layers that the engine lacks. */
    Set<Layer> missing();

    /**
     * Has the engine check the layers against the configuration, and then gives the image its tag.
     */
    void finish() throws IOException;
  }

  /** Returns what a name means; empty if the engine has no such image. */
  Optional<FoundImage> find(String name);

  /**
   * Whether the engine has the image under its own tag, or under its name, which then gives it that
   * tag.
   */
  boolean keep(PinnedImage image);

  /**
   * Opens an image that is kept.
   *
   * @param exported whether to have the engine export it, although its files could be read, which
   *     is faster
   */
  Source open(PinnedImage image, boolean exported) throws IOException;

  /**
   * Prepares to load an image; refuses one of another platform.
   *
   * @throws NoRoomException if the disk is too full for it
   */
  Load load(PinnedImage image, byte[] config, List<Layer> layers) throws IOException;
}
