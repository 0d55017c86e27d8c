/// A definition of the size and kind that people install: certificates that are asked for and kept up.
enum CredentialCRD {
  static let text = #"""
    {"apiVersion":"apiextensions.k8s.io/v1","kind":"CustomResourceDefinition",
     "metadata":{"name":"credentials.pki.example.io","uid":"d1"},
     "spec":{"group":"pki.example.io","scope":"Namespaced","conversion":{"strategy":"None"},
      "names":{"plural":"credentials","singular":"credential","kind":"Credential","listKind":"CredentialList",
       "shortNames":["cred"],"categories":["pki"]},
      "versions":[
       {"name":"v1beta1","served":true,"storage":false,"deprecated":true,"schema":{"openAPIV3Schema":
        {"type":"object","properties":{"spec":{"type":"object","properties":{"secretName":{"type":"string"}}}}}}},
       {"name":"v1","served":true,"storage":true,"subresources":{"status":{}},
        "selectableFields":[{"jsonPath":".spec.issuerRef.name"},{"jsonPath":".spec.isCA"}],
        "additionalPrinterColumns":[
         {"name":"Ready","type":"string","jsonPath":".status.conditions[?(@.type==\"Ready\")].status"},
         {"name":"Secret","type":"string","jsonPath":".spec.secretName"},
         {"name":"Names","type":"string","priority":1,"jsonPath":".spec.dnsNames"},
         {"name":"Revision","type":"integer","jsonPath":".status.revision"},
         {"name":"Age","type":"date","jsonPath":".metadata.creationTimestamp"}],
        "schema":{"openAPIV3Schema":{"type":"object","description":"A credential that is kept up to date.",
         "required":["spec"],"properties":{
          "apiVersion":{"type":"string"},"kind":{"type":"string"},"metadata":{"type":"object"},
          "spec":{"type":"object","required":["issuerRef","secretName"],"properties":{
           "secretName":{"type":"string","minLength":1},
           "dnsNames":{"type":"array","items":{"type":"string","pattern":"^(\\*\\.)?[a-z0-9-]+(\\.[a-z0-9-]+)*$"}},
           "duration":{"type":"string"},"isCA":{"type":"boolean"},
           "revisionHistoryLimit":{"type":"integer","format":"int32","minimum":1},
           "issuerRef":{"type":"object","required":["name"],"properties":{
            "name":{"type":"string"},"kind":{"type":"string","default":"Issuer"},"group":{"type":"string"}}},
           "privateKey":{"type":"object","default":{},"properties":{
            "algorithm":{"type":"string","enum":["RSA","ECDSA","Ed25519"],"default":"RSA"},
            "size":{"type":"integer"},"rotationPolicy":{"type":"string","enum":["Never","Always"]}}},
           "secretTemplate":{"type":"object","properties":{
            "labels":{"type":"object","additionalProperties":{"type":"string"}}}},
           "outputs":{"type":"array","x-kubernetes-list-type":"map","x-kubernetes-list-map-keys":["type"],
            "items":{"type":"object","required":["type"],"properties":{"type":{"type":"string"}}}},
           "solver":{"type":"object","x-kubernetes-preserve-unknown-fields":true}}},
          "status":{"type":"object","properties":{
           "revision":{"type":"integer"},"notAfter":{"type":"string","format":"date-time"},
           "conditions":{"type":"array","x-kubernetes-list-type":"map","x-kubernetes-list-map-keys":["type"],
            "items":{"type":"object","required":["type","status"],"properties":{
             "type":{"type":"string"},"status":{"type":"string","enum":["True","False","Unknown"]},
             "reason":{"type":"string"},"message":{"type":"string"},
             "lastTransitionTime":{"type":"string","format":"date-time"}}}}}}}}}}]}}
    """#

  static let object = #"""
    {"apiVersion":"pki.example.io/v1","kind":"Credential",
     "metadata":{"name":"web","namespace":"shop","uid":"u1","resourceVersion":"7","generation":1,
      "creationTimestamp":"2026-05-01T10:00:00Z"},
     "spec":{"secretName":"web-tls","dnsNames":["shop.example.com","*.shop.example.com"],"isCA":false,
      "issuerRef":{"name":"ca"},"outputs":[{"type":"DER"},{"type":"PEM"}],"solver":{"any":{"thing":[1,null]}}},
     "status":{"revision":3,"conditions":[{"type":"Issuing","status":"False"},{"type":"Ready","status":"True"}]}}
    """#
}
