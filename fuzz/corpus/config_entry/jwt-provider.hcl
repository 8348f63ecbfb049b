Kind      = "jwt-provider"
Name      = "idp"
Issuer    = "https://idp.example"
Audiences = ["shop"]
JSONWebKeySet { Remote { URI = "https://idp.example/keys" } }
