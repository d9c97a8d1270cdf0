/** The command that makes backups. */
@NullMarked
package io.skep.cli.backup;

import org.jspecify.annotations.NullMarked;
