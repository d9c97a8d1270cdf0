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
 * Exports and imports a Docker Engine's images layer by layer, to copy them between nodes. A {@link
 * PinnedImage} is an image without a registry, which nodes retain under a special tag (the pinned
 * tag). All methods block, and throw {@link EngineException} if the engine refuses or does not
 * respond.
 */
public interface ImageExchange {
  /** A layer as a node stores it, possibly compressed. The digest is that of the stored bytes. */
  record Layer(String digest, String mediaType, long size) {}

  /** Receives layers, in any order. */
  interface ImageSink {
    /** Returns the stream to write the layer to. The next call ends the layer. */
    OutputStream layer(Layer layer) throws IOException;
  }

  interface ImageSource {
    /** Returns the image config, whose digest is the image's ID. */
    byte[] config();

    /** Returns the layers, bottom first. */
    List<Layer> layers();

    /** Writes each of the given layers once. */
    void write(Set<Layer> requested, ImageSink sink) throws IOException;
  }

  /** An image that is being loaded. Closing it before {@link #finish} leaves no image behind. */
  interface Load extends ImageSink, Closeable {
    /** Returns the layers that the engine does not have. */
    Set<Layer> missing();

    /** Has the engine verify the layers against the config, and then sets the pinned tag. */
    void finish() throws IOException;
  }

  /** Resolves an image name; empty if the engine has no such image. */
  Optional<FoundImage> find(String name);

  /** Adds the pinned tag if the engine has the image under its name; returns whether it is set. */
  boolean pin(PinnedImage image);

  /** Reads the engine's image files directly, which is faster, unless an export is forced. */
  ImageSource open(PinnedImage image, boolean forceExport) throws IOException;

  /** Fails for another platform, or with {@link InsufficientSpaceException} on a full disk. */
  Load load(PinnedImage image, byte[] config, List<Layer> layers) throws IOException;
}
