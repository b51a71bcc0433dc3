package io.highwater.console.view;

import com.fasterxml.jackson.annotation.JsonUnwrapped;

/** An answer of the HTTP API. Its JSON has the members of {@code body}, and {@code coverage}. */
public record Covered<T extends Record>(@JsonUnwrapped T body, Coverage coverage) {}
