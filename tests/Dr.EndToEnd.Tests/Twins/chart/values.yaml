# Each upgrade raises it, which changes some keys and drops others.
version: 1
