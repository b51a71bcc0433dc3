package io.highwater.cli.copy;

/** A partition of the source, and one of the target that gets records of it. Each route has a lane. */
record Route(int source, int target) {}
