/** Reads swarms, carries out the plan of an import, and saves Compose files. */
@NullMarked
package io.skep.cli.migration;

import org.jspecify.annotations.NullMarked;
