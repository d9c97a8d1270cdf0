package io.skep.simulation;

/** A planted defect, and the law that it must break. */
record Defect(String law, Mutation mutation) {

  /** Whether one of the first seeds of the story breaks the law, on a product with this defect. */
  boolean isCaught(Class<?> story, long seeds) {
    try {
      return (boolean)
          MutatedProduct.of(mutation)
              .loadClass(story.getName())
              .getMethod("breaks", String.class, long.class)
              .invoke(null, law, seeds);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(e);
    }
  }
}
