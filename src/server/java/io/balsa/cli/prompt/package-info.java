/** The history and the suggestions of the interactive prompt. */
package io.balsa.cli.prompt;
