"""Derives types.json and paths.json from the OpenAPI documents, without their descriptions."""

from .checkout import Checkout, JSONObject

EXTENSION = "x-kubernetes-"
KEYWORDS = {"default", "format", "oneOf", "required", "type"}
METHODS = {"delete", "get", "head", "options", "patch", "post", "put"}


def read_documents(checkout: Checkout) -> list[JSONObject]:
    """Returns the OpenAPI 3 document of each group and version. OpenAPI 2 would omit the defaults."""
    return [checkout.json(path) for path in checkout.glob("api/openapi-spec/v3/*.json")]


def types(documents: list[JSONObject]) -> JSONObject:
    """Returns each type by its name. Of a type that several documents have, the last is kept."""
    return {
        name: type_facts(schema)
        for document in documents
        for name, schema in document.get("components", {}).get("schemas", {}).items()
    }


def type_facts(schema: JSONObject) -> JSONObject:
    facts: JSONObject = {}
    for key, value in schema.items():
        if key in KEYWORDS or key.startswith(EXTENSION):
            facts[key.removeprefix(EXTENSION)] = value
        elif key == "$ref":
            facts["ref"] = last_segment(value)
        elif key == "allOf":
            # OpenAPI 3.0 allows nothing beside a $ref, so one with a default or description is wrapped.
            facts["ref"] = last_segment(value[0]["$ref"])
        elif key == "properties":
            facts["fields"] = {name: type_facts(field) for name, field in value.items()}
        elif key in ("items", "additionalProperties"):
            element = type_facts(value)
            element.pop("default", None)
            facts["items" if key == "items" else "values"] = element
    return facts


def paths(documents: list[JSONObject]) -> JSONObject:
    """Returns the operations of each HTTP path by method."""
    return {
        path: {
            method: operation_facts(operation, item.get("parameters", []))
            for method, operation in item.items()
            if method in METHODS
        }
        for document in documents
        for path, item in document.get("paths", {}).items()
    }


def operation_facts(operation: JSONObject, common_parameters: list[JSONObject]) -> JSONObject:
    parameters = [*common_parameters, *operation.get("parameters", [])]
    responses = operation["responses"]
    return {
        "action": operation.get(f"{EXTENSION}action"),
        "consumes": sorted(operation.get("requestBody", {}).get("content", {})),
        "produces": sorted(
            {media for response in responses.values() for media in response.get("content", {})}
        ),
        "query": sorted({parameter["name"] for parameter in parameters if parameter["in"] == "query"}),
        "statuses": sorted(responses),
    }


def last_segment(reference: str) -> str:
    return reference.rpartition("/")[2]
