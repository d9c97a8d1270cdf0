package io.skep.cli.compose;

import com.fasterxml.jackson.databind.node.ObjectNode;

/**
 * What the files of a stack say.
 *
 * @param body has the model as {@code compose}, the contents of {@code secrets} and {@code configs}
 *     by key, and, if asked for, {@code registryAuth} by image
 * @param builder builds the images of the services that have {@code build}
 */
public record ComposeFiles(ObjectNode body, ImageBuilder builder) {}
