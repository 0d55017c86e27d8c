"""The same faults against real applications, on Tern and on upstream's components.

`scripts/application-faults` runs it, and docs/testing.md has the method.

    schedule, verdict, report   Which faults a seed gives, and what their outcomes mean. These are pure.
    testbed, faults             The machines, and how each kind of fault is caused.
    installation, manifests/    An application in the cluster.
    trial, outcome, journal     One fault under load, what it has cost, and the file that keeps that.
    pods/                       The code that runs in pods: clients, health checks and the web server.
"""
