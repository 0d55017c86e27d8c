extension Descriptions {
  /// The fields of Services and Ingresses.
  static let networking = """
    core ServiceSpec:
      allocateLoadBalancerNodePorts: Set it to false so that a LoadBalancer gets only the node ports that you
        name.
      clusterIP: The address inside the cluster, which the server picks unless you do. None makes the Service
        headless, so that DNS returns the pods' own addresses.
      clusterIPs: One address for each of ipFamilies. The first equals clusterIP.
      externalIPs: Further addresses that nodes forward to the Service. You must route them to the nodes
        yourself.
      externalName: For the type ExternalName, the host to which DNS points with a CNAME.
      externalTrafficPolicy: Cluster, the default, sends outside clients to any endpoint and hides their
        address. Local keeps their address, and uses only endpoints on the node that they reach.
      healthCheckNodePort: For a LoadBalancer with the externalTrafficPolicy Local, where each node reports
        over HTTP whether it has an endpoint.
      internalTrafficPolicy: Cluster, the default, sends clients of the cluster IP to any endpoint. Local uses
        only those on the client's node, and fails without one.
      ipFamilies: IPv4, IPv6 or both, the primary one first. The server fills it in by ipFamilyPolicy.
      ipFamilyPolicy: SingleStack, the default, takes one address family. PreferDualStack takes both if the
        cluster has them, and RequireDualStack fails otherwise.
      loadBalancerClass: Hands a LoadBalancer to another implementation. Tern's own serves only Services
        without a class.
      loadBalancerIP: Asks for a particular external address. Tern grants it if it is free and in the load
        balancer pool.
      loadBalancerSourceRanges: The CIDRs of the clients that may reach the load balancer's addresses. Node
        ports stay open, and so does an address whose family has no range.
      ports: The ports that clients connect to, and where each leads.
      publishNotReadyAddresses: Treats every selected pod as ready, so that the members of a StatefulSet can
        find each other while they start.
      selector: The labels of the pods that get the traffic, in this namespace. Without it, you write the
        EndpointSlices yourself.
      sessionAffinity: ClientIP keeps sending a client's address to the same endpoint. None, the default,
        chooses for each connection.
      sessionAffinityConfig: Tunes sessionAffinity.
      trafficDistribution: PreferSameZone and PreferSameNode favour endpoints near the client, if there are
        any. PreferClose is the former name of PreferSameZone.
      type: ClusterIP, the default, is for clients inside the cluster. NodePort adds a port on all nodes.
        LoadBalancer also adds external addresses, in Tern the nodes' own or those of a pool. ExternalName is
        only an alias in DNS.
    core ServicePort:
      appProtocol: Tells ingress controllers and the like what is spoken here, such as kubernetes.io/h2c. The
        service proxy ignores it.
      name: Identifies the port to Ingresses and in SRV records. It is required if there are several.
      nodePort: The port that all nodes open for a NodePort or LoadBalancer. The server picks one unless you
        do, by default from 30000 to 32767.
      port: What clients connect to on the Service's addresses.
      targetPort: Where the pods listen: a number, or a name from their containers' ports. By default it
        equals port.
    core SessionAffinityConfig:
      clientIP: Settings for the affinity ClientIP.
    core ClientIPConfig:
      timeoutSeconds: How long after its last new connection a client keeps its endpoint: at most 86400, and
        by default 10800.
    networking IngressSpec:
      defaultBackend: Gets the requests that no rule covers.
      ingressClassName: The IngressClass whose controller serves this Ingress. A new Ingress without it gets
        the default class.
      rules: The hosts, each with its paths.
      tls: The certificates with which the controller serves HTTPS.
    networking IngressRule:
      host: The site's DNS name. A leading * stands for exactly one label. Without it, the rule covers every
        host.
      http: The routes of this host.
    networking HTTPIngressRuleValue:
      paths: The paths, each with its backend. The longest match wins.
    networking HTTPIngressPath:
      backend: Where matching requests go.
      path: What the URL's path is compared with, such as /shop.
      pathType: Exact compares the whole path. Prefix compares whole segments, so /shop covers /shop/cart but
        not /shopping. ImplementationSpecific leaves it to the controller.
    networking IngressBackend:
      resource: Some other object that the controller can serve, such as a bucket. It excludes service.
      service: A Service and one of its ports. It excludes resource.
    networking IngressServiceBackend:
      name: The Service, which must share the Ingress's namespace.
      port: One of the Service's ports, by name or by number.
    networking ServiceBackendPort:
      name: What the Service calls the port. It excludes number.
      number: The Service's port, and not its targetPort. It excludes name.
    networking IngressTLS:
      hosts: The sites for which this certificate is presented.
      secretName: A Secret of this namespace with the entries tls.crt and tls.key.
    """
}
