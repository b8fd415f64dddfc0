maxConnections: 100
