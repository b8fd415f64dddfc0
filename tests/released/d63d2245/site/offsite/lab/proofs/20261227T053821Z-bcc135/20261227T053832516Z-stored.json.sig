G~ËŽ·éà’`'rB¿'Ó¼òrºÁ¢-i,ïújÍc]xy+
wÙxê"*÷˜%c{r—uKK³LY:SíÑ