package io.skep.cli.compose;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.cli.build.ImageBuilder;

/**
 * The result of reading a stack's Compose files.
 *
 * @param body the deploy request: the parsed files as {@code compose}, the contents of {@code
 *     secrets} and {@code configs} by key, and optionally {@code registryAuth} by image
 * @param builder builds the images of the services that have {@code build}
 */
public record ComposeFiles(ObjectNode body, ImageBuilder builder) {}
